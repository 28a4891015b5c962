// @ts-check
/**
 * Like `--import tsx`, but runs `setup.js` first. With one `--import` for each, Node 18 would fail
 * to find tsx before `setup.js` could say that Node is too old.
 */
import './setup.js'

// @ts-expect-error: this entry of tsx has no types
await import('tsx')
