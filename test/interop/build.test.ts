/** The reference solutions of "Build your own ZooKeeper" as real processes. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { referenceOf } from '../../exercises/build/commands/stages.ts'
import { type ClusterOptions, prepareCluster } from '../../exercises/build/commands/start.ts'
import { readJournal } from '../../exercises/build/runtime/journal.ts'
import type { LocalCluster, Member } from '../../src/cli/ensemble.ts'
import { isServing, observe } from '../../src/cli/observe.ts'
import { java, python } from '../../tools/oracle.ts'
import { root } from '../../tools/root.ts'
import { until } from '../../tools/servers.ts'
import { describeWith } from '../support/describe-with.ts'

const SCRIPT = join(import.meta.dirname, 'kazoo_build.py')

async function prepare(
  options: Pick<ClusterOptions, 'stage' | 'own' | 'java'>,
  source = referenceOf(options.stage),
) {
  const folder = mkdtempSync(join(tmpdir(), 'zk-build-'))
  const program = join(root, source)
  const cluster = await prepareCluster({ ...options, program, folder, port: 23_181, fresh: true })
  onTestFinished(async () => {
    await cluster.stopAll()
    rmSync(folder, { recursive: true, force: true })
  })
  return cluster
}

/** Waits until all running servers serve. */
function leaderOf({ members }: LocalCluster): Promise<Member> {
  const probe = async () => {
    const rows = await Promise.all(members.map(observe))
    return isServing(rows) && members[rows.findIndex(({ role }) => role === 'leader')]
  }
  const logs = () =>
    members
      .filter(({ condition }) => condition !== 'stopped')
      .map(({ log }) => readFileSync(log, 'utf8').slice(-2000))
      .join('\n---\n')
  return until('a leader and its followers', probe, logs)
}

async function kill(cluster: LocalCluster, member: Member): Promise<void> {
  cluster.kill(member)
  await until('the process to end', () => member.process === null)
}

async function kazoo(verb: string, { clientPort }: Member, ...rest: string[]): Promise<string> {
  const args = ['-B', SCRIPT, verb, `127.0.0.1:${clientPort}`, ...rest]
  return (await promisify(execFile)(python, args)).stdout
}

describeWith(['the package python3-kazoo'], 'the small ZooKeeper', () => {
  it.each([
    ['Zab', referenceOf(7)],
    ['Raft', 'chapters/16-raft/server'],
  ])("keeps kazoo's lock and data through a killed leader on %s", async (_, source) => {
    const cluster = await prepare({ stage: 7 }, source)
    cluster.startAll()
    await leaderOf(cluster)
    const client = spawn(python, ['-B', SCRIPT, 'lock', cluster.connectString])
    onTestFinished(() => void client.kill())
    let output = ''
    client.stdout.on('data', (text) => {
      output += text
    })
    await until('kazoo to take the lock', () => output !== '')

    await kill(cluster, await leaderOf(cluster))
    await leaderOf(cluster)
    client.stdin.end('\n')
    await once(client, 'close')
    expect(output.trimEnd().split('\n')).toEqual([
      'locked',
      'seat: Ada',
      "holders: ['ada']",
      'ben gets it at once: False',
      'ben gets it after the release: True',
    ])
  })

  it('gives each connection its own xid, on every server and after a restart', async () => {
    const cluster = await prepare({ stage: 7 })
    for (const life of [1, 2]) {
      cluster.startAll()
      await leaderOf(cluster)
      for (const member of cluster.members) await kazoo('fill', member, `/${life}-${member.sid}`)
      for (const member of cluster.members) await kill(cluster, member)
    }

    const { log } = readJournal(readFileSync(join(cluster.members[2]!.folder, 'data/journal')))
    const xids = log.filter(({ kind }) => kind === 'createSession').map(({ xid }) => xid)
    expect(xids.length).toBeGreaterThanOrEqual(6)
    expect(new Set(xids).size).toBe(xids.length)
  })
})

describeWith([java, 'the package python3-kazoo'], 'the reference of stage 8', () => {
  it('leads and follows two Apache servers, with equal trees', async () => {
    const cluster = await prepare({ stage: 8, own: [3], java: true })
    const [one, two, ours] = cluster.members as [Member, Member, Member]
    const expectEqualTrees = async (step: string) => {
      for (const member of cluster.members) await kazoo('fill', member, `/${step}-${member.sid}`)
      const trees: string[] = []
      for (const member of cluster.members) trees.push(await kazoo('dump', member))
      expect(trees[0]).toContain(`/${step}-3/n-0000000020 `)
      expect(trees).toEqual([trees[0], trees[0], trees[0]])
    }
    const startEmpty = (member: Member, files: string) => {
      rmSync(join(member.folder, 'data', files), { recursive: true })
      cluster.start(member)
    }

    // With equal logs, the highest id wins.
    cluster.start(ours)
    cluster.start(one)
    await leaderOf(cluster)
    cluster.start(two)
    expect(await leaderOf(cluster)).toBe(ours)
    await expectEqualTrees('leads')

    // It returns without its journal, so Apache's leader sends it a snapshot.
    await kill(cluster, ours)
    await kazoo('fill', await leaderOf(cluster), '/missed')
    startEmpty(ours, 'journal')
    const apache = await leaderOf(cluster)
    expect(apache.isJava).toBe(true)
    await expectEqualTrees('follows')

    // It leads again, and passes that snapshot on to an empty Apache server.
    await kill(cluster, apache)
    expect(await leaderOf(cluster)).toBe(ours)
    startEmpty(apache, 'version-2')
    await leaderOf(cluster)
    await expectEqualTrees('leads-again')
  })
})
