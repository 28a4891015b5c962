// @ts-check
/** `npm test` runs this first, because Vitest loads Vite before any file of ours. */
import { requireVite } from '../tools/vite-check.js'

await requireVite()
