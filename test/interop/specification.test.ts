/**
 * The simulator's specification must describe Apache ZooKeeper, and not merely our server. One
 * client sends the contended load to Apache, and the simulator's own comparison judges the replies.
 *
 * Apache is 3.9.5, because the specification has the behaviour that we adopted from releases after
 * 3.8.0. The other intended differences need overlapping writes. So the client sends one request at
 * a time, and the server expires no containers or TTL znodes.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { bareFrame, requestFrame } from '../../src/client/frames.ts'
import { requestCodec } from '../../src/client/operations.ts'
import { buffer, decode, encode } from '../../src/jute/index.ts'
import { Prng, utf8 } from '../../src/kernel/index.ts'
import {
  CONTENDED_PATHS,
  ContendedRequests,
  compareWithSpecification,
  decodeTranscript,
  forMachine,
  LOAD_FEATURES,
  PASSWORD,
  type SpecifiedRequest,
  type Transcript,
} from '../../src/simulator/index.ts'
import { LogReader } from '../../src/storage/txn-log.ts'
import {
  AuthPacket,
  ConnectRequest,
  decodeTransaction,
  keeperErrorName,
  OpCode,
  ReplyHeader,
  type Transaction,
  XID_AUTH,
} from '../../src/wire/index.ts'
import { maven } from '../../tools/oracle.ts'
import { describeWith } from '../support/describe-with.ts'
import { useApache39 } from './apache-3.9/server.ts'
import { Connection, isEvent } from './lockstep/connection.ts'

const REQUESTS = 10_000

describeWith([maven], 'the specification', () => {
  const apache = useApache39({
    tickTime: 2000,
    properties: { 'znode.container.checkIntervalMs': '86400000' },
    extra: { forceSync: 'no', extendedTypesEnabled: true, snapCount: 1_000_000 },
  })

  it(`gives Apache's replies and events for ${REQUESTS} requests`, {
    timeout: 600_000,
  }, async () => {
    const { clientPort, dataDir } = apache().server(1)
    const client = new RawClient(clientPort)
    while (client.requests < REQUESTS) await client.runSession()

    const connections = client.transcripts.map((one) => decodeTranscript(one)!)
    const { replies, events } = compareWithSpecification(connections, logOf(dataDir), [])
    expect(replies).toBe(client.requests)
    expect(events).toBeGreaterThan(1000)

    const exchanges = connections.flatMap((one) => one.exchanges)
    const outcomes = new Set(exchanges.map(({ received }) => keeperErrorName(received!.reply.err)))
    const all = 'OK NONODE NODEEXISTS NOTEMPTY BADVERSION NOAUTH INVALIDACL NOCHILDRENFOREPHEMERALS'
    expect(outcomes).toEqual(new Set(all.split(' ')))
  })
})

class RawClient {
  readonly transcripts: Transcript[] = []
  requests = 0
  private readonly port: number
  private readonly random = new Prng(1n)
  private lastZxid = 0n

  constructor(port: number) {
    this.port = port
  }

  /** Opens a session as one of two users, and sends requests until one of them closes it. */
  async runSession(): Promise<void> {
    const user = this.random.pick(['ada', 'ben'])
    const connection = await this.open(user)
    await this.ask(connection, this.drawSetWatches())
    await this.ask(connection, { kind: 'getChildren2', path: '/', watch: true })

    // A sequential TTL znode would never go, and block its parent. So they come only at the end.
    const omitted = this.requests < 0.9 * REQUESTS && this.random.pick(['ttls', 'sequentials'])
    const features = LOAD_FEATURES.filter((feature) => feature !== omitted)
    const load = new ContendedRequests(user, features, this.random, () => utf8(`${this.requests}`))
    for (;;) {
      for (const request of load.draw()) {
        await this.ask(connection, request)
        if (request.kind === 'closeSession') return connection.destroy()
      }
    }
  }

  private async open(user: string): Promise<Connection> {
    const connection = new Connection(this.port)
    this.transcripts.push({ client: user, sent: [], received: [] })

    const session = { sessionId: 0n, passwd: new Uint8Array(16), timeOut: 40_000 }
    const greeting = { ...session, protocolVersion: 0, lastZxidSeen: 0n, readOnly: false }
    await this.exchange(connection, bareFrame(ConnectRequest, greeting))

    const auth = { type: 0, scheme: 'digest', auth: utf8(`${user}:${PASSWORD}`) }
    await this.exchange(connection, requestFrame(XID_AUTH, OpCode.auth, AuthPacket, auth))
    return connection
  }

  /** Claims to have had some watches, and to have missed the last few writes. */
  private drawSetWatches(): SpecifiedRequest {
    const some = () => CONTENDED_PATHS.filter(() => this.random.below(6) === 0)
    return {
      kind: 'setWatches2',
      relativeZxid: this.lastZxid - BigInt(this.random.below(20)),
      dataWatches: some(),
      existWatches: some(),
      childWatches: some(),
      persistentWatches: some(),
      persistentRecursiveWatches: some(),
    }
  }

  private async ask(connection: Connection, request: SpecifiedRequest): Promise<void> {
    const { op, record } = forMachine(request)
    const frame = requestFrame(++this.requests, OpCode[op], requestCodec(op), record)
    this.lastZxid = decode(ReplyHeader, await this.exchange(connection, frame)).zxid
  }

  /** Sends a frame and returns its reply. */
  private async exchange(connection: Connection, bytes: Uint8Array): Promise<Uint8Array> {
    const { sent, received } = this.transcripts.at(-1)!
    sent.push({ at: 0, bytes })
    connection.send(bytes)

    await connection.until((frames) => !frames.every(isEvent))
    const frames = connection.takeFrames()
    for (const frame of frames) received.push({ at: 0, bytes: encode(buffer, frame) })
    return frames.find((frame) => !isEvent(frame)) ?? expect.fail('Apache has not replied')
  }
}

function logOf(dataDir: string): Transaction[] {
  const reader = new LogReader('log.1', true)
  reader.push(readFileSync(join(dataDir, 'version-2', 'log.1')))
  reader.finish()

  const transactions: Transaction[] = []
  for (let item = reader.next(); item.kind === 'record'; item = reader.next())
    transactions.push(decodeTransaction(item.bytes))
  return transactions
}
