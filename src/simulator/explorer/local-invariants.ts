/**
 * The invariants of a single server, which hold whatever the other servers do. Each function throws
 * {@link Violation} if its invariant does not hold.
 */
import { counterOf, type Epoch, epochOf, formatId, type Zxid } from '../../kernel/index.ts'
import type { QuorumPacket } from '../../wire/index.ts'
import type { EpochFile } from '../../zab/index.ts'
import { type SmallServer, startsWith } from './small-server.ts'

/** A violated invariant, with its name and a sentence on what happened. */
export class Violation extends Error {
  readonly promise: string

  constructor(promise: string, sentence: string) {
    super(sentence)
    this.promise = promise
  }
}

/** Reasons for closing that only a protocol violation by the other end can cause. */
const BAD_STREAM =
  /COMMIT of|does not follow|out of turn|instead of|cannot be read|without|comes again|while/

/** A server votes with exactly the state that is on its disk. */
export function checkVoteMatchesDisk({ sid, memory, position, disk }: SmallServer): void {
  const same = memory.length === disk.history.length && startsWith(memory, disk.history)
  demand(
    same,
    'process consistency',
    `s${sid} is LOOKING with a database that is not what its disk holds`,
  )
  const isPosition = position === disk.position || counterOf(position) === 0n
  demand(
    isPosition,
    'process consistency',
    `s${sid} votes with ${formatId(position)}, but its disk ends at ${formatId(disk.position)}`,
  )
}

/** The log has no gaps. `zxid` is about to be logged. */
export function checkLogOrder({ sid, disk }: SmallServer, zxid: Zxid): void {
  const last = disk.history.at(-1)
  const follows =
    last === undefined ||
    zxid === last.zxid + 1n ||
    (counterOf(zxid) === 1n && epochOf(zxid) > epochOf(last.zxid))
  demand(
    follows,
    'contiguity',
    `s${sid} logs ${formatId(zxid)} after ${formatId(last?.zxid ?? 0n)}`,
  )
}

/**
 * Epochs only increase, and currentEpoch never exceeds acceptedEpoch. `epoch` is about to be
 * written.
 */
export function checkEpochsIncrease(
  { sid, disk }: SmallServer,
  file: EpochFile,
  epoch: Epoch,
): void {
  demand(epoch >= disk[file], 'epoch order', `s${sid} writes ${file} ${epoch} over ${disk[file]}`)
  demand(
    file === 'acceptedEpoch' || epoch <= disk.acceptedEpoch,
    'epoch order',
    `s${sid} has currentEpoch ${epoch}, above acceptedEpoch`,
  )
}

/** A leader serves only after its epoch is on its disk. */
export function checkEpochIsDurable({ sid, disk }: SmallServer, epoch: Epoch): void {
  demand(
    disk.currentEpoch === epoch,
    'epoch order',
    `s${sid} serves epoch ${epoch} before its disk has it`,
  )
}

/** A learner acknowledges only what is already on its disk. */
export function checkAckIsDurable(
  { sid, disk, memory, serving, following }: SmallServer,
  { kind, zxid, data }: QuorumPacket,
): void {
  if (kind === 'ACKEPOCH') {
    const isPromised = data?.[0] === 0xff || disk.acceptedEpoch === following?.epoch
    demand(isPromised, 'epoch order', `s${sid} promises an epoch that is not on its disk`)
  } else if (kind === 'ACK' && counterOf(zxid) !== 0n) {
    const isThere = disk.history.some((txn) => txn.zxid === zxid)
    demand(isThere, 'ack durability', `s${sid} acks ${formatId(zxid)}, which is not on its disk`)
  } else if (kind === 'ACK' && !serving) {
    const isHistory = disk.history.length === memory.length && startsWith(disk.history, memory)
    demand(
      isHistory && disk.currentEpoch === epochOf(zxid),
      'ack durability',
      `s${sid} acks NEWLEADER before its disk has history and epoch`,
    )
  }
}

/** A server never closes a role or a connection because of a protocol violation. */
export function checkNoProtocolError({ sid }: SmallServer, ends: string, reason: string): void {
  demand(!BAD_STREAM.test(reason), 'stream', `s${sid} ${ends}: ${reason}`)
}

function demand(holds: boolean, promise: string, sentence: string): void {
  if (!holds) throw new Violation(promise, `${sentence}.`)
}
