/** The trials for three servers. Each one's `trouble` begins once the light load is running. */
import { readdirSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createClient } from '../../src/index.ts'
import { encode } from '../../src/jute/index.ts'
import { concatBytes } from '../../src/kernel/index.ts'
import { ConnectRequest, OpCode, PathWatchRequest, RequestHeader } from '../../src/wire/index.ts'
import type { Ensemble, Server } from '../../tools/servers.ts'
import { type Content, MEMBERS } from './fill.ts'

/** The sizes of the trials. */
export interface Sizes {
  readonly znodes: number
  readonly sessions: number
  readonly reads: number
  readonly megabytes: number
}

export interface Trial {
  readonly name: string
  /** What happens, for the table. */
  readonly story: string
  readonly content: Content
  /** Whether the third server starts with an empty folder, and only with the trouble. */
  readonly joins?: boolean
  readonly settings?: Readonly<Record<string, number>>
  /** The most that a server's memory may grow, in MiB. Unset if the data itself needs room. */
  readonly growth?: number
  /** Makes trouble, and waits until it is over. */
  trouble(ensemble: Ensemble, leader: Server): Promise<void>
}

const NOTHING: Content = { znodes: 0, size: 0, sessions: 0, ephemerals: 0 }
const MEGABYTE = 1_000_000
/** How long a client that does not read is left alone, in ms. */
const SILENCE = 10_000

/** All trials, the quickest first. */
export function trials({ znodes, sessions, reads, megabytes }: Sizes): readonly Trial[] {
  return [
    {
      name: 'reader',
      story: `a client asks ${reads} times for a znode of 1 MB, and reads nothing`,
      content: { ...NOTHING, znodes: 1, size: MEGABYTE },
      growth: 200,
      async trouble(_, leader) {
        const socket = await askWithoutReading(leader, '/tree-0', reads)
        await sleep(SILENCE)
        socket.destroy()
      },
    },
    {
      name: 'expiry',
      story: `${sessions} sessions with 3 ephemeral znodes each expire together`,
      content: { ...NOTHING, sessions, ephemerals: 3 },
      async trouble(_, leader) {
        await using client = createClient({ servers: leader.address, timeout: 40_000 })
        const members = async () => (await client.exists(MEMBERS)).stat?.numChildren
        if ((await members()) === 0) {
          throw new Error(
            'the sessions had expired before the load began: ' +
              'the machine is too busy for this trial',
          )
        }
        await untilTrue(async () => (await members()) === 0)
      },
    },
    {
      name: 'snapshot',
      story: `a snapshot of ${megabytes} MB is written`,
      content: { ...NOTHING, znodes: megabytes * 100, size: 10_000 },
      settings: { snapCount: 200 },
      async trouble(_, leader) {
        const snapshots = () =>
          readdirSync(join(leader.dataDir, 'version-2')).filter((name) =>
            /^snapshot\.[0-9a-f]+$/.test(name),
          ).length
        const before = snapshots()
        await untilTrue(async () => snapshots() > before)
      },
    },
    {
      name: 'join',
      story: `an empty server joins an ensemble with ${znodes} znodes`,
      content: { ...NOTHING, znodes, size: 100 },
      joins: true,
      async trouble({ servers }) {
        const newcomer = servers[2]!
        newcomer.start()
        await untilTrue(async () => (await newcomer.mode()) === 'follower')
      },
    },
  ]
}

/** Polls ten times a second. There is no timeout, because the duration is what is measured. */
async function untilTrue(condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(100)
}

async function askWithoutReading(server: Server, path: string, count: number): Promise<Socket> {
  const hello = {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeOut: 30_000,
    sessionId: 0n,
    passwd: new Uint8Array(16),
    readOnly: false,
  }
  const socket = connect(server.clientPort, '127.0.0.1')
  socket.write(framed(encode(ConnectRequest, hello)))
  await new Promise((resolve) => socket.once('data', resolve))
  socket.pause()

  const question = (xid: number) =>
    framed(
      concatBytes([
        encode(RequestHeader, { xid, type: OpCode.getData }),
        encode(PathWatchRequest, { path, watch: false }),
      ]),
    )
  socket.write(concatBytes(Array.from({ length: count }, (_, i) => question(i + 1))))
  return socket
}

function framed(bytes: Uint8Array): Uint8Array {
  const frame = new Uint8Array(4 + bytes.length)
  new DataView(frame.buffer).setInt32(0, bytes.length)
  frame.set(bytes, 4)
  return frame
}
