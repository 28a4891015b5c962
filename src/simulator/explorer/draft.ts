/** A copy-on-write state of the small world, used while one move is applied. */
import type { PublicRecord } from './global-invariants.ts'
import type { Breach } from './search.ts'
import { type Input, TO_LEADER } from './small-server.ts'

/** Limits on the events of a run. Within them, the explorer tries every order. */
export interface Bounds {
  /** Transactions that are proposed. */
  readonly writes: number
  /** Power cuts of a server; a server that is down may come back at any time. */
  readonly crashes: number
  /** Connections that break while both servers run. */
  readonly cuts: number
  /** Elections, of any server. */
  readonly elections: number
}

/**
 * A connection from a learner to its leader. After one end is gone, any prefix of what it sent may
 * still arrive.
 */
export interface Link {
  readonly learner: number
  readonly leader: number
  /** Numbers the connections between the same learner and leader, from 0. */
  readonly rank: number
  /** The interned numbers of the items in flight. */
  readonly toLearner: readonly number[]
  readonly toLeader: readonly number[]
  readonly learnerEnd: boolean
  readonly leaderEnd: boolean
  readonly broken: boolean
}

export interface SmallWorldState {
  /** The interned numbers of the servers' states. */
  readonly servers: readonly number[]
  readonly links: readonly Link[]
  readonly record: PublicRecord
  readonly left: Bounds
}

export type SmallWorldMove =
  | { readonly kind: 'step'; readonly server: number; readonly input: Input }
  | { readonly kind: 'connect'; readonly server: number; readonly leader: number }
  | { readonly kind: 'deliver' | 'notice'; readonly link: Link; readonly to: 'learner' | 'leader' }
  | { readonly kind: 'cut'; readonly link: Link }

const RANKS = 8

/** The leader's id for a connection. */
export function connectionOf({ learner, rank }: Link): number {
  return learner * RANKS + rank
}

/** The learner of a connection, and the rank. */
export function connectionParts(connection: number): readonly [number, number] {
  return [Math.floor(connection / RANKS), connection % RANKS]
}

export class Draft {
  readonly servers: number[]
  record: PublicRecord
  left: Bounds
  breach: Breach | null = null
  readonly marks: string[] = []
  private links: readonly Link[]

  constructor({ servers, links, record, left }: SmallWorldState) {
    this.servers = [...servers]
    this.links = links
    this.record = record
    this.left = left
  }

  /** Returns the new state, without the connections that both ends have closed. */
  finish(): SmallWorldState {
    const links = this.links.filter(({ learnerEnd, leaderEnd }) => learnerEnd || leaderEnd)
    return { servers: this.servers, links, record: this.record, left: this.left }
  }

  /** Charges this input to the bounds. */
  spend({ kind }: Input): void {
    const { left } = this
    if (kind === 'crash') this.left = { ...left, crashes: left.crashes - 1 }
    else if (kind === 'lead') this.left = { ...left, elections: left.elections - 1 }
    else if (kind === 'propose') this.left = { ...left, writes: left.writes - 1 }
  }

  connect(learner: number, leader: number): Link {
    const taken = this.links
      .filter((link) => link.learner === learner && link.leader === leader)
      .map(({ rank }) => rank)
    let rank = 0
    while (taken.includes(rank)) rank++

    const link: Link = {
      learner,
      leader,
      rank,
      toLearner: [],
      toLeader: [],
      learnerEnd: true,
      leaderEnd: true,
      broken: false,
    }
    this.links = [...this.links, link]
    return link
  }

  replace(old: Link, link: Link): void {
    this.links = this.links.map((other) => (other === old ? link : other))
  }

  /** Sends an item, unless the receiving end is closed. */
  send(server: number, connection: number, item: number): void {
    const link = this.linkOf(server, connection)
    if (link === undefined || link.broken) return
    if (connection === TO_LEADER && link.leaderEnd)
      this.replace(link, { ...link, toLeader: [...link.toLeader, item] })
    else if (connection !== TO_LEADER && link.learnerEnd)
      this.replace(link, { ...link, toLearner: [...link.toLearner, item] })
  }

  /** Closes one end of a connection. */
  close(server: number, connection: number): void {
    const link = this.linkOf(server, connection)
    if (link !== undefined) this.closeEnd(link, connection === TO_LEADER ? 'learner' : 'leader')
  }

  /** Closes all ends that this server holds. */
  closeAll(server: number): void {
    for (const link of this.links) {
      if (link.learner === server) this.closeEnd(link, 'learner')
      else if (link.leader === server) this.closeEnd(link, 'leader')
    }
  }

  closeEnd(link: Link, end: 'learner' | 'leader'): void {
    this.replace(
      link,
      end === 'learner'
        ? { ...link, learnerEnd: false, toLearner: [] }
        : { ...link, leaderEnd: false, toLeader: [] },
    )
  }

  private linkOf(server: number, connection: number): Link | undefined {
    if (connection === TO_LEADER)
      return this.links.find(({ learner, learnerEnd }) => learner === server && learnerEnd)
    return this.links.find(
      (link) => link.leader === server && link.leaderEnd && connectionOf(link) === connection,
    )
  }
}
