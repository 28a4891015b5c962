/**
 * Sends the same requests to the program and to a model, which is this project's own server, and
 * compares the replies and the events. Zxids, times and session ids differ between the two, so the
 * model's are translated into the program's first.
 */
import { equalBytes, formatId } from '../../../../src/kernel/index.ts'
import { createPeer } from '../../../../src/peer/index.ts'
import type { Stat } from '../../../../src/wire/index.ts'
import type { Call } from '../call.ts'
import type { Check } from '../check.ts'
import type { Connection } from '../connection.ts'
import { Scene } from '../scene.ts'
import { GRACE, restartAll, SHORT } from '../scenes/steps.ts'
import { generated } from './generated.ts'
import {
  batchesOf,
  CLIENTS,
  changesTree,
  drawSteps,
  formatData,
  formatSteps,
  type RequestStep,
  type SessionStep,
  type Step,
} from './requests.ts'

const RULE =
  'A real server got the same requests, and its replies and events are the expected ones. The ' +
  'pages of stages 1 to 4 give its rules. They hold for every name, and for any bytes as data.'

export const GENERATED_REQUESTS: readonly Check[] = [
  { stage: 1, name: 'generated requests: znodes', seeds: 4 },
  { stage: 3, name: 'generated requests: sessions', seeds: 4 },
  { stage: 4, name: 'generated requests: watches', seeds: 8 },
].map((check) =>
  generated<Step>(
    { ...check, rule: RULE },
    {
      draw: (random, stage) => drawSteps(random, check.stage, stage >= 2 && stage <= 4),
      play: (scene, steps) => new Comparison(scene).play(steps),
      format: formatSteps,
    },
  ),
)

/** One client's two connections. */
interface Pair {
  readonly own: Connection
  readonly model: Connection
}

class Comparison {
  private readonly scene: Scene
  private readonly model = new Scene({ stage: 1, servers: () => createPeer }, 1, {}, undefined, [])
  private readonly clients = new Map<string, Pair>()
  /** The program's zxids and session ids, by those of the model. */
  private readonly zxids = new Map([[0n, 0n]])
  private readonly sessions = new Map([[0n, 0n]])
  /** The time that the program has shown first for each of its zxids. */
  private readonly times = new Map<bigint, bigint>()
  /** The zxids of the writes so far. */
  private readonly writes = [{ own: 0n, model: 0n }]
  /** The servers that are known to have applied all writes. */
  private readonly upToDate = new Set<string>()

  constructor(scene: Scene) {
    this.scene = scene
    const ping = (side: keyof Pair) => () => {
      for (const pair of this.clients.values()) pair[side].ping()
    }
    scene.every(SHORT / 4, ping('own'))
    this.model.every(SHORT / 4, ping('model'))
  }

  play(steps: readonly Step[]): void {
    for (const batch of batchesOf(steps)) {
      if (Array.isArray(batch)) this.send(batch)
      else if (batch.kind === 'restart') this.restart()
      else this.leave(batch)
    }
    for (const pair of this.clients.values()) this.drainEvents(pair)
  }

  // Sessions.

  /** Opens a session if the client has none. Two of the clients begin at the same server. */
  private pairOf(client: string): Pair {
    const { scene } = this
    const server = client === CLIENTS[0] ? scene.leader : undefined
    const pair = this.clients.get(client) ?? {
      own: scene.session(client, server, SHORT),
      model: this.model.session(client, undefined, SHORT),
    }
    this.clients.set(client, pair)
    this.sessions.set(pair.model.session, pair.own.session)
    return pair
  }

  private leave(step: SessionStep): void {
    const pair = this.pairOf(step.client)
    this.drainEvents(pair)
    this.clients.delete(step.client)
    if (step.kind === 'closeSession') {
      const close = (connection: Connection) => connection.send({ kind: 'closeSession' }).ok()
      this.noteWrite(`${step.client}'s closeSession`, close(pair.own), close(pair.model))
    }
    pair.own.disconnect()
    pair.model.disconnect()
    if (step.kind === 'expire') {
      this.scene.narrate(`${step.client} crashes; the timeout of its session is ${SHORT} ms`)
      for (const scene of [this.scene, this.model]) scene.pass(SHORT + GRACE)
    }
    if (step.kind !== 'reconnect') return

    const again = this.resume(pair)
    if (step.watches === null) return
    this.catchUp(again.own)
    const seen = this.writes.at(-1 - step.missed) ?? this.writes[0]!
    again.own.setWatches({ ...step.watches, relativeZxid: seen.own }).ok()
    again.model.setWatches({ ...step.watches, relativeZxid: seen.model }).ok()
    this.compareEvents(again)
  }

  private restart(): void {
    const pairs = [...this.clients.values()]
    for (const pair of pairs) this.drainEvents(pair)
    this.clients.clear()
    this.scene.cutPower(...this.scene.servers)
    restartAll(this.scene)
    for (const pair of pairs) this.resume(pair)
  }

  /** Moves to the next server. The client names no zxid, for which a follower might refuse it. */
  private resume({ own: { name, server, session }, model }: Pair): Pair {
    const { servers } = this.scene
    const next = servers[(servers.indexOf(server) + 1) % servers.length]!
    const own = this.scene.connect(name, next, { session, timeout: SHORT })
    const pair = { own, model: this.model.reconnect(model) }
    pair.own.opening.ok()
    pair.model.opening.ok()
    this.clients.set(name, pair)
    return pair
  }

  // Requests.

  /** A follower may lag, and the model does not. */
  private catchUp(own: Connection): void {
    if (this.scene.servers.length > 1 && !this.upToDate.has(own.server)) own.sync()
    this.upToDate.add(own.server)
  }

  /** The program chooses the order of writes that race. The model then gets them in that order. */
  private send(batch: readonly RequestStep[]): void {
    const pairs = batch.map(({ client }) => this.pairOf(client))
    const isRace = new Set(pairs).size > 1
    if (!changesTree(batch[0]!)) this.catchUp(pairs[0]!.own)

    const sent = batch.map((step, i) => {
      this.scene.pass(step.gap ?? 0)
      return { step, pair: pairs[i]!, call: pairs[i]!.own.send(step) }
    })
    if (isRace) sent.sort((a, b) => Number(a.call.zxid - b.call.zxid))

    for (const { step, pair, call } of sent) {
      const title = `${step.client}'s ${step.kind} ${step.path}`
      const expected = pair.model.send(step)
      call.gives(expected.outcome())
      if (changesTree(step)) this.noteWrite(title, call, expected)
      this.upToDate.add(pair.own.server)
      this.compareAnswers(title, call, expected, step.path === '/')
    }

    if (!isRace) this.compareEvents(pairs[0]!)
  }

  private noteWrite(title: string, { zxid: own }: Call, { zxid: model }: Call): void {
    const last = this.writes.at(-1)!.own
    if (own <= last) {
      this.scene.fail(
        `the zxid of ${title}: ${formatId(own)}, expected more than ${formatId(last)}`,
      )
    }
    this.writes.push({ own, model })
    this.zxids.set(model, own)
    this.upToDate.clear()
  }

  // Comparisons.

  /** The model's root has the child `zookeeper`, and so another Stat. */
  private compareAnswers(title: string, call: Call, model: Call, isRoot: boolean): void {
    const seen = call.answer
    const expected = model.answer
    this.scene.expect(`the path in the reply to ${title}`, seen.path, expected.path)
    const dataOf = ({ answer }: Call) => answer.data ?? new Uint8Array()
    if (!equalBytes(dataOf(call), dataOf(model))) {
      const got = formatData(dataOf(call))
      const wanted = formatData(dataOf(model))
      this.scene.fail(`the data of ${title}: ${got}, expected ${wanted}`)
    }
    const namesOf = ({ answer }: Call) => answer.children?.filter((name) => name !== 'zookeeper')
    this.scene.expectSame(`the names in ${title}`, namesOf(call) ?? [], namesOf(model) ?? [])
    if (expected.stat && !isRoot) call.hasStat(this.translate(expected.stat, call.stat))
  }

  /** No reply shows a time or the zxid of an expiry. The first Stat that has one defines it. */
  private translate(stat: Stat, seen: Stat): Stat {
    const lookUp = (known: Map<bigint, bigint>, key: bigint, first: bigint) => {
      if (!known.has(key)) known.set(key, first)
      return known.get(key)!
    }
    return {
      ...stat,
      czxid: lookUp(this.zxids, stat.czxid, seen.czxid),
      mzxid: lookUp(this.zxids, stat.mzxid, seen.mzxid),
      pzxid: lookUp(this.zxids, stat.pzxid, seen.pzxid),
      ctime: lookUp(this.times, seen.czxid, seen.ctime),
      mtime: lookUp(this.times, seen.mzxid, seen.mtime),
      ephemeralOwner: this.sessions.get(stat.ephemeralOwner)!,
    }
  }

  /** A reply comes after the events of all changes that its server has applied. */
  private drainEvents(pair: Pair): void {
    this.catchUp(pair.own)
    pair.own.ping().ok()
    pair.model.ping().ok()
    this.compareEvents(pair)
  }

  private compareEvents({ own, model }: Pair): void {
    this.scene.expectSame(`${own.name}'s new events`, own.takeEvents(), model.takeEvents())
  }
}
