/**
 * Faults that arrive over a connection: a client that sends many requests and reads no reply, and a
 * proposal of an unknown type.
 */
import { bytesWritten, encode } from '../../jute/index.ts'
import {
  ConnectRequest,
  encodeTransaction,
  OpCode,
  PathWatchRequest,
  QuorumPacket,
  quorumPacket,
  RequestHeader,
} from '../../wire/index.ts'
import type { LeaderState } from '../../zab/index.ts'
import { clientAddress, type Ensemble, type Member } from '../ensemble.ts'
import { plantedPath } from '../workload/preload.ts'
import type { HostEffect, HostEvent } from '../world/boundary.ts'

/** No version of ZooKeeper has a transaction of this type. */
const UNKNOWN_TYPE = 77

/**
 * Starts a client that sends `reads` reads of the first preloaded znode, and reads no reply.
 * Returns a function that stops the client.
 */
export function flood({ world }: Ensemble, { address }: Member, reads: number): () => void {
  const name = `flood-${world.now}`
  const connection = -1
  const step = (event: HostEvent): readonly HostEffect[] => {
    if (event.kind === 'start') {
      return [
        { kind: 'connect', connection, host: address.host, port: address.port, timeout: 3000 },
      ]
    }
    if (event.kind !== 'connected') return []
    return [
      { kind: 'pause', connection },
      { kind: 'send', connection, bytes: greetingAndReads(reads) },
    ]
  }

  world.add({ name, address: clientAddress(name), machine: 'flood', boot: () => ({ step }) })
  world.start(name)
  return () => world.crash(name, 'kill')
}

/**
 * The leader's followers get a proposal of an unknown type, as if it came from a later version of
 * ZooKeeper.
 */
export function proposeUnknown(ensemble: Ensemble): void {
  const leader = ensemble.leader()
  if (leader === null) return
  const { lastProposed, forwardingFollowers } = (
    leader.server as unknown as { role: { machine: LeaderState } }
  ).role.machine
  const header = { clientId: 1n, cxid: 1, zxid: lastProposed + 1n, time: 0n, type: UNKNOWN_TYPE }
  const txn = encodeTransaction({ header, txn: { kind: 'delete', path: '/unknown' }, digest: null })
  const packet = encode(QuorumPacket, quorumPacket('PROPOSAL', header.zxid, txn))
  for (const connection of forwardingFollowers)
    ensemble.world.network.send(leader.name, connection, packet)
}

function greetingAndReads(reads: number): Uint8Array {
  const greeting = {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeOut: 6000,
    sessionId: 0n,
    passwd: new Uint8Array(16),
    readOnly: false,
  }
  // A frame has the same bytes as a jute buffer: the length, then the content.
  return bytesWritten((frames) => {
    frames.buffer(encode(ConnectRequest, greeting))
    for (let xid = 1; xid <= reads; xid++) frames.buffer(readRequest(xid))
  })
}

function readRequest(xid: number): Uint8Array {
  return bytesWritten((writer) => {
    RequestHeader.write(writer, { xid, type: OpCode.getData })
    PathWatchRequest.write(writer, { path: plantedPath(0), watch: false })
  })
}
