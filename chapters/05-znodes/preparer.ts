/**
 * One server's tree and request pipeline, without network, disk or clients. In chapter 05, either
 * one of these prepares transactions for all servers (the rule), or each server prepares its own
 * (the first version).
 */

import { JuteReader } from '../../src/jute/index.ts'
import type { SessionId, Zxid } from '../../src/kernel/index.ts'
import { DEFAULT_CLIENT_SETTINGS } from '../../src/peer/index.ts'
import { newRequest, type PipelineEffect, PreparingPipeline } from '../../src/pipeline/index.ts'
import { SessionTracker } from '../../src/sessions/index.ts'
import { replaceMethod } from '../../src/simulator/museum/patch.ts'
import { AccessControl, ZKDatabase } from '../../src/tree/index.ts'
import { Watches } from '../../src/watches/index.ts'
import { decodeTransaction, type Id, ReplyHeader, type Txn } from '../../src/wire/index.ts'
import { encodeRequest, type Request } from './requests.ts'

/** The transaction that a request became. */
export interface Prepared {
  readonly zxid: Zxid
  /** The bytes that are logged and broadcast. */
  readonly bytes: Uint8Array
  readonly txn: Txn
}

/** The id of the only client connection. */
const CONNECTION = 1
/** The monotonic clock stands still. */
const ELAPSED = 0

export class Preparer {
  readonly database: ZKDatabase
  readonly sessions: SessionTracker
  private readonly pipeline: PreparingPipeline
  private readonly wall: () => number
  private cxid = 0

  /**
   * @param sessions the sessions whose requests are accepted
   * @param wall the server's time of day, in ms since 1970
   */
  constructor(
    sessions: readonly SessionId[],
    wall: () => number,
    database: ZKDatabase = new ZKDatabase(),
  ) {
    this.database = database
    this.wall = wall
    this.sessions = new SessionTracker(1000, new Map(sessions.map((id) => [id, 4000])), ELAPSED)
    const access = new AccessControl(DEFAULT_CLIENT_SETTINGS)
    const rules = { extendedTypes: true, enforceQuota: true, access }
    this.pipeline = new PreparingPipeline(
      database,
      new Watches(),
      this.sessions,
      database.lastProcessedZxid,
      rules,
      { authInfoOf: () => [] },
    )
  }

  /** From now on, checks requests against the tree only, and ignores outstanding changes. */
  forgetWhatIsUnderWay(): void {
    const { prep } = this.pipeline as unknown as { readonly prep: { readonly changes: object } }
    replaceMethod<[unknown], void>(prep.changes, 'add', () => () => {})
  }

  /**
   * Turns a request into a transaction, without applying it.
   * @param ids the client's authenticated identities
   */
  prepare(session: SessionId, request: Request, ids: readonly Id[] = []): Prepared {
    const { type, payload } = encodeRequest(request)
    const submitted = newRequest(session, ++this.cxid, type, payload, ids, CONNECTION, ELAPSED)
    const { zxid, bytes } = only(
      'propose',
      this.pipeline.submit(submitted, { elapsed: ELAPSED, wall: this.wall() }),
    )
    return { zxid, bytes, txn: decodeTransaction(bytes).txn }
  }

  /** Applies a prepared transaction. Returns 0, or the code of a KeeperException. */
  commit({ zxid, bytes }: Prepared): number {
    const reply = only('reply', this.pipeline.commit(zxid, bytes))
    return ReplyHeader.read(new JuteReader(reply.bytes, 4)).err
  }
}

function only<Kind extends PipelineEffect['kind']>(
  kind: Kind,
  effects: readonly PipelineEffect[],
): Extract<PipelineEffect, { kind: Kind }> {
  return effects.find((effect) => effect.kind === kind) as Extract<PipelineEffect, { kind: Kind }>
}
