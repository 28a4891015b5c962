/**
 * After `npm run learn -- swap`, the lab can run the reader's file in some servers and the course's
 * file in the others. The page therefore bundles the server twice: with the reader's changes, and
 * unchanged under module ids that end in `?course`. `createPeer` chooses between them.
 */
import { posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { normalizePath, type Plugin } from 'vite'

const COURSE = '?course'
const PEER = '\0either-peer'
/** Vite's module ids have forward slashes on every system. */
const idOf = (path: string) => normalizePath(fileURLToPath(new URL(path, import.meta.url)))
const SOURCE = idOf('../src')
const SERVER = `${SOURCE}/peer/`
const ENTRY = `${SERVER}index.ts`
const CHOICE = idOf('./world/yours.ts')
/**
 * No exercise changes these folders, and both kinds of servers need the same errors and records.
 */
const SHARED = ['kernel', 'jute', 'wire'].map((folder) => `${SOURCE}/${folder}/`)

/** Adds the second copy of the server, if a file is swapped. Must run before the swap plugin. */
export function mixedServers(): Plugin {
  const isSwapped = (process.env['ZK_SWAP'] ?? '') !== ''
  return {
    name: 'mixed-servers',
    enforce: 'pre',
    async resolveId(source, importer) {
      if (!isSwapped || importer === undefined || source === PEER) return null
      if (importer === PEER) return source
      if (importer.endsWith(COURSE)) {
        if (!source.startsWith('.')) return null
        // Skip the other plugins: they would swap the file.
        const id = posix.join(posix.dirname(importer), source)
        return SHARED.some((folder) => id.startsWith(folder)) ? id : `${id}${COURSE}`
      }
      if (!source.endsWith('/peer/index.ts') || importer.startsWith(SERVER)) return null
      const found = await this.resolve(source, importer, { skipSelf: true })
      return found?.id === ENTRY ? PEER : null
    },
    load: (id) => (id === PEER ? EITHER : null),
  }
}

/** Replaces `src/peer/index.ts`. Both kinds of servers pass `instanceof Peer`. */
const EITHER = `
import { createPeer as createYours, Peer } from ${JSON.stringify(ENTRY)}
import { createPeer as createOurs, Peer as OurPeer } from ${JSON.stringify(`${ENTRY}${COURSE}`)}
import { runsYours } from ${JSON.stringify(CHOICE)}
export * from ${JSON.stringify(ENTRY)}
const isYours = Function.prototype[Symbol.hasInstance]
Object.defineProperty(Peer, Symbol.hasInstance, {
  value: (server) => isYours.call(Peer, server) || server instanceof OurPeer,
})
export const createPeer = (settings) =>
  (runsYours(settings.myid) ? createYours : createOurs)(settings)
`
