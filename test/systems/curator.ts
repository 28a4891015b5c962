/**
 * Curator is the library through which most Java programs use ZooKeeper: locks, elections, queues,
 * caches. We run its own tests, which start servers, stop them midway and kill members of an
 * ensemble. `ZooKeeperServerEmbeddedAdapter` makes them use this project's servers.
 */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { asOneFile } from '../../src/cli/one-file.js'
import type { System, Testbed } from './testbed.ts'

/** A selection: all tests of the recipes take half an hour. */
const TESTS = {
  locks: ['locks.TestInterProcessMutex'],
  'an election on an ensemble whose servers are killed': ['leader.TestLeaderSelectorCluster'],
  elections: ['leader.TestLeaderSelectorParticipants'],
  'barriers, queues and groups': [
    'barriers.TestDistributedBarrier',
    'queue.TestSimpleDistributedQueue',
    'nodes.TestGroupMember',
  ],
}

export const curator: System = {
  title: 'Apache Curator',
  version: '5.7.1',
  uses: 'offers locks, elections, queues and caches; some of its own tests are run',
  artifacts: [
    ...['client', 'framework', 'recipes'].flatMap((part) => [
      `org.apache.curator:curator-${part}:5.7.1`,
      `org.apache.curator:curator-${part}:5.7.1:test-jar`,
    ]),
    'org.apache.curator:curator-test:5.7.1',
    'org.junit.platform:junit-platform-console-standalone:1.6.2',
  ],
  disk: 60,
  memory: 1000,
  startsServers: true,
  run,
}

async function run(testbed: Testbed): Promise<void> {
  // Each test starts a server, and a bundled server starts faster.
  const server = fileURLToPath(
    await asOneFile(new URL('../../src/cli/zk-server-main.ts', import.meta.url)),
  )
  const classes = testbed.compile('curator/ZooKeeperServerEmbeddedAdapter.java')
  for (const [recipes, names] of Object.entries(TESTS)) {
    await testbed.step(recipes, async () => {
      const options = [
        `-Djava.io.tmpdir=${testbed.folder}`,
        `-Dnode=${process.execPath}`,
        `-Dserver=${server}`,
        `-Dlog=${join(testbed.logs, 'servers.log')}`,
      ]
      const selected = names.map(
        (name) => `--select-class=org.apache.curator.framework.recipes.${name}`,
      )
      const launcher = [
        'org.junit.platform.console.ConsoleLauncher',
        '--disable-banner',
        '--disable-ansi-colors',
        '--details=summary',
        `--reports-dir=${testbed.logs}`,
        ...selected,
      ]
      const printed = await testbed.tool('tests', [...options, ...launcher], {
        classPath: [classes],
        timeout: 300_000,
      })
      const passed = Number(/\[\s*(\d+) tests successful/.exec(printed)?.[1] ?? 0)
      if (passed === 0) throw new Error(`no test ran:\n${printed}`)
      return `${passed} tests passed`
    })
  }
}
