import { render } from 'preact'
import { App } from './app.tsx'
import './lab.css'

const { dataset } = document.documentElement
// Within a chapter there is only the play itself.
const isEmbedded = new URLSearchParams(location.search).has('embed')
if (isEmbedded) dataset['embed'] = ''
// A link to a chapter or to a word leaves the play as it is. Within a chapter it leads the reader
// on, not the frame.
document.head.append(
  Object.assign(document.createElement('base'), { target: isEmbedded ? '_top' : '_blank' }),
)
try {
  // The choice that was made on the site's other pages.
  dataset['theme'] = localStorage.getItem('theme') ?? ''
} catch {
  // A browser may keep nothing: then the theme is the system's.
}
render(<App />, document.getElementById('lab') as HTMLElement)
