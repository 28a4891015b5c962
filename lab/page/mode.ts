/**
 * How the page is framed. `embed` plays a run inside a chapter, `front` is the stage on the site's
 * front page, and `still` opens any scene paused.
 */
const parameters = new URLSearchParams(location.search)
const FLAGS = ['embed', 'front', 'still'].filter((name) => parameters.has(name))

export const IS_EMBEDDED = FLAGS.includes('embed')
export const IS_FRONT = FLAGS.includes('front')
export const IS_STILL = FLAGS.includes('still')
/** The part of the address that stays when the scene changes. */
export const MODE_PARAMETERS = FLAGS.map((name) => `&${name}=1`).join('')
