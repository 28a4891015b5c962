/**
 * Programs that were written for the first release, commit 8e5b152, go on running: its README's
 * example, and every name that it exported.
 */
import { expect, it } from 'vitest'
import * as client from '../../src/index.ts'
import * as recipes from '../../src/recipes/index.ts'
import * as testing from '../../src/testing.ts'

const exported: readonly (readonly [string, object, string])[] = [
  [
    'the client',
    client,
    `CLIENT_CHANNEL InvalidPathError KeeperError KeeperErrorCode MultiError OPEN_ACL_UNSAFE Perms READ_ACL_UNSAFE WatchOverflowError
     createClient createProtected deleteSubTree isKeeperError listSubTree retry untilAnswered`,
  ],
  [
    'the recipes',
    recipes,
    `Barrier Configuration Counter DoubleBarrier Election Fence FencedOffError Group IdGenerator Item LeaderLatch Lock NodeCache Place Queue
     ReadWriteLock Semaphore ServiceRegistry TreeCache TwoPhaseCommit admits createOwned difference ensurePath exclusive hasRoom inOrder
     leaving lineOf nextItem nodeChanges once opens readersTogether standInLine takeFrom uniqueName verdict watchedNode`,
  ],
  ['the test ensemble', testing, 'TestEnsemble TestServer startEnsemble'],
]

it.each(exported)('%s exports every name of the first release', (_, door, names) => {
  expect(Object.keys(door)).toEqual(expect.arrayContaining(names.split(/\s+/)))
})

it('the example of its README runs', async () => {
  const { createClient } = client
  const { startEnsemble } = testing
  await using ensemble = await startEnsemble({ servers: 3 })
  await using zk = createClient({ servers: ensemble.connectString })
  await zk.create('/hello', { data: 'world' })
  const { data, stat } = await zk.getData('/hello')
  expect([new TextDecoder().decode(data as Uint8Array), stat.version]).toEqual(['world', 0])
})
