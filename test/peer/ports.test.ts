/** Which ports a server opens for other servers. */
import { expect, test } from 'vitest'
import { parseConfiguration } from '../../src/quorum/index.ts'
import { LoneServer } from '../support/lone-server.ts'

test('opens a port once with quorumListenOnAllIPs, even if several addresses share it', () => {
  const ensemble = parseConfiguration(
    'server.1=10.0.0.1:2888:3888|10.0.1.1:2888:3888|10.0.2.1:2889:3889',
  )
  const server = new LoneServer(undefined, { ensemble, quorumListenOnAllIPs: true })
  // The only voter elects itself.
  server.elapsed += 1000
  server.event({ kind: 'timeout', timer: 'finalizeWait' })
  const opened = server.effects.flatMap((effect) =>
    effect.kind === 'listen' && effect.port !== 'client' ? [`${effect.port} ${effect.number}`] : [],
  )
  expect(opened).toEqual(['election 3888', 'election 3889', 'quorum 2888', 'quorum 2889'])
})
