/**
 * Curator is the library with which most Java programs use ZooKeeper: locks, elections, queues, caches. It is judged by its own tests, which start a
 * server for each test, stop it in the middle, or run an ensemble and kill its members. `ZooKeeperServerEmbeddedAdapter` makes them servers of this project.
 */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { asOneFile } from '../../src/cli/one-file.js'
import type { Stage, System } from './stage.ts'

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
  play,
}

async function play(stage: Stage): Promise<void> {
  // A server has to start for each test, and as one file it starts sooner.
  const server = fileURLToPath(
    await asOneFile(new URL('../../src/cli/zk-server-main.ts', import.meta.url)),
  )
  const classes = join(stage.folder, 'classes')
  const adapter = join(import.meta.dirname, 'curator/ZooKeeperServerEmbeddedAdapter.java')
  const { status, stderr } = spawnSync(
    'javac',
    ['-d', classes, '-cp', join(stage.libraries, '*'), adapter],
    { encoding: 'utf8' },
  )
  if (status !== 0) throw new Error(stderr)
  for (const [recipes, names] of Object.entries(TESTS)) {
    await stage.step(recipes, async () => {
      const options = [
        `-Djava.io.tmpdir=${stage.folder}`,
        `-Dnode=${process.execPath}`,
        `-Dserver=${server}`,
        `-Dlog=${join(stage.logs, 'servers.log')}`,
      ]
      const selected = names.map(
        (name) => `--select-class=org.apache.curator.framework.recipes.${name}`,
      )
      const launcher = [
        'org.junit.platform.console.ConsoleLauncher',
        '--disable-banner',
        '--disable-ansi-colors',
        '--details=summary',
        `--reports-dir=${stage.logs}`,
        ...selected,
      ]
      const printed = await stage.tool('tests', [...options, ...launcher], {
        classPath: [classes],
        patience: 300_000,
      })
      const passed = Number(/\[\s*(\d+) tests successful/.exec(printed)?.[1] ?? 0)
      if (passed === 0) throw new Error(`no test ran:\n${printed}`)
      return `${passed} tests passed`
    })
  }
}
