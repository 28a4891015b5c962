/** `zk-server`: what it does stands in `server-words.ts`; this file only makes it start quickly. */
import { asOneFile } from './one-file.js'

await import(await asOneFile(new URL('./zk-server-main.ts', import.meta.url)))
