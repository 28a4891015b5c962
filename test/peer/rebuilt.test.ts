/** An operator replaces the data of all servers, and the configuration on their disks stays. */
import { expect, it } from 'vitest'
import { fromUtf8, makeZxid, utf8 } from '../../src/kernel/index.ts'
import { createPeer, type Peer, type PeerEffect } from '../../src/peer/index.ts'
import { Ensemble, ensembleOptions, type Member } from '../../src/simulator/index.ts'
import { SnapshotSerializer, snapshotFile } from '../../src/storage/index.ts'
import { CONFIG_NODE, ZKDatabase } from '../../src/tree/index.ts'
import { KeeperErrorCode, OpCode, ReconfigRequest } from '../../src/wire/index.ts'
import { wholeSnapshot } from '../storage/support.ts'
import { HandClient } from '../support/hand-client.ts'

/** Three stopped servers with reconfiguration enabled. */
function changeableEnsemble(): Ensemble {
  const faults = { kinds: ['reconfig'], interval: 1 } as const
  const ensemble = new Ensemble(ensembleOptions(1n, { clients: 0, faults }), createPeer)
  ensemble.allowDamage()
  return ensemble
}

function waitFor({ world }: Ensemble, condition: () => boolean): void {
  expect(world.runWhile(() => !condition(), 60_000)).toBe(true)
}

function serve(ensemble: Ensemble): void {
  for (const { name } of ensemble.members) ensemble.world.start(name)
  waitFor(ensemble, () => ensemble.isWhole())
}

function killAll({ world, members }: Ensemble): void {
  for (const { name } of members) world.crash(name, 'kill')
}

function emptyAll({ world, members }: Ensemble): void {
  for (const { name } of members) world.diskOf(name).wipe()
}

function membersOf({ server }: Member): string {
  return (server as Peer).describe().membership!
}

/** Asks the leader to remove this server, and returns the error code. */
function remove(client: HandClient, ensemble: Ensemble, sid: number) {
  const { connection } = client.connect(ensemble.leader()!)
  const request = {
    joiningServers: null,
    leavingServers: String(sid),
    newMembers: null,
    curConfigId: -1n,
  }
  return client.request(connection, 1, OpCode.reconfig, ReconfigRequest, request)?.err
}

it.each(['leader', 'follower'])(
  'a configuration that is newer than the data changes only after the log’s advice, on a %s',
  (role) => {
    const ensemble = changeableEnsemble()
    const { world, members } = ensemble
    const client = new HandClient(ensemble)
    for (let epoch = 1; epoch <= 11; epoch++) {
      killAll(ensemble)
      serve(ensemble)
    }
    // Server 9 is not a member, so only the version changes.
    expect(remove(client, ensemble, 9)).toBe(0)
    waitFor(ensemble, () => members.every((member) => membersOf(member).includes('version=b')))

    killAll(ensemble)
    emptyAll(ensemble)
    serve(ensemble)
    let log = ''
    world.onStep = ({ effects }) => {
      for (const effect of effects as readonly PeerEffect[])
        if (effect.kind === 'log') log += `${effect.message}\n`
    }
    expect(remove(client, ensemble, 1)).toBe(KeeperErrorCode.BADVERSION)

    const [, advice = ''] = /write (\d+) into its version-2\/acceptedEpoch/.exec(log)!
    const { name } = members.find(({ serving }) => serving?.role === role)!
    world.crash(name, 'kill')
    world.diskOf(name).plant('snap/acceptedEpoch', utf8(`${advice}\n`))
    serve(ensemble)

    expect(remove(client, ensemble, 1)).toBe(0)
    waitFor(ensemble, () => members.every((member) => !membersOf(member).includes('server.1=')))
  },
)

function foreignBackup(): ZKDatabase {
  // The source's configuration is newer than its data, so no later epoch here outranks it.
  const backup = new ZKDatabase()
  const version = makeZxid(50n, 1n)
  const foreign = `server.1=other.invalid:2888:3888\nversion=${version.toString(16)}`
  backup.tree.setConfigData(utf8(foreign), version, 0n)
  backup.lastProcessedZxid = makeZxid(10n, 1n)
  return backup
}

it.each([
  ['have served before', true],
  ['are new', false],
])('servers that %s drop the members of a foreign backup before they vote', (_, hasServed) => {
  const ensemble = changeableEnsemble()
  const { world, members } = ensemble
  if (hasServed) serve(ensemble)
  killAll(ensemble)
  emptyAll(ensemble)

  const backup = foreignBackup()
  for (const { name } of members)
    world.diskOf(name).plant(snapshotFile(backup.lastProcessedZxid), wholeSnapshot(backup))

  // After each start, a snapshot takes longer than an election.
  ensemble.listeners.push(({ host, fact }) => {
    if (fact.kind === 'restored') world.diskOf(host).hang('snapshot', world.now + 5000)
  })
  const hasEpochFiles = (name: string) => world.diskOf(name).peek('snap/currentEpoch') !== null
  for (const { name } of members) world.start(name)
  waitFor(ensemble, () => members.every(({ name }) => hasEpochFiles(name)))
  killAll(ensemble)
  serve(ensemble)

  for (const { server } of members) {
    const { data } = (server as Peer).database.tree.getNode(CONFIG_NODE)!
    expect(fromUtf8(data!)).not.toContain('other.invalid')
  }
})

it('a former member drops the members of a backup that it restores standalone', () => {
  const ensemble = changeableEnsemble()
  serve(ensemble)
  killAll(ensemble)

  const copyData = (from: Ensemble, to: Ensemble) => {
    const disk = from.world.diskOf('s1')
    for (const { name } of to.members)
      for (const file of disk.list()) to.world.diskOf(name).plant(file.name, disk.peek(file.name)!)
  }
  const alone = new Ensemble(ensembleOptions(1n, { servers: 1, clients: 0 }), createPeer)
  alone.allowDamage()
  copyData(ensemble, alone)
  serve(alone)

  const backup = foreignBackup()
  const serializer = new SnapshotSerializer(backup, 'stream', Number.POSITIVE_INFINITY)
  const history = { zxid: backup.lastProcessedZxid, stream: [serializer.next()!] }
  alone.world.inject('s1', { kind: 'administer', action: { kind: 'restore', history } })
  waitFor(alone, () => (alone.members[0]!.server as Peer).restoreStatus === 'inForce')

  emptyAll(ensemble)
  copyData(alone, ensemble)
  serve(ensemble)
  for (const member of ensemble.members) expect(membersOf(member)).not.toContain('other.invalid')
})
