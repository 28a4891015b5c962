/** Starts `zk-server-main.ts` from its cached bundle, which is faster. */
import { asOneFile } from './one-file.js'

await import(await asOneFile(new URL('./zk-server-main.ts', import.meta.url)))
