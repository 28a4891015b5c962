// Solutions run in a worker, so that an endless loop can be terminated. This file is JavaScript
// because it registers the TypeScript loader.
import { register } from 'node:module'
import { register as registerTsx } from 'tsx/esm/api'

registerTsx()
register(new URL('../../src/cli/swap-hooks.js', import.meta.url), { data: '' })
process.setSourceMapsEnabled(true)
await import('./run-checks.ts')
