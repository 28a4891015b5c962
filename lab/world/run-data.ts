/** A recorded run: everything that the worker sends to the page. */
import type { Millis, Zxid } from '../../src/kernel/index.ts'
import type { Action, Packet, ServerSnapshot, Violation } from '../../src/simulator/index.ts'
import type { Paragraph } from './narration.ts'

/** A view below the stage. */
export type Panel = 'logs' | 'tree' | 'sessions' | 'lock'

/** One sentence of a directed scene. Playback stops here. */
export interface Step {
  readonly at: Millis
  readonly text: string
  /** Makes the step a question. The next step has the answer. */
  readonly choices?: readonly string[]
  /** What really happened, as one of the previous step's choices. */
  readonly answer?: string
}

/** Sets of servers that are outlined on the stage from this time on. */
export interface Highlight {
  readonly at: Millis
  readonly groups: readonly { readonly label: string; readonly members: readonly string[] }[]
}

/** The state of a host that is not a full server, such as a Paxos acceptor. */
export interface Caption {
  readonly at: Millis
  readonly host: string
  readonly lines: readonly string[]
  readonly role?: 'looking' | 'leading' | 'following'
  /** The server that this host votes for. */
  readonly vote?: string
}

export interface Znode {
  readonly path: string
  readonly data: string
  readonly version: number
  /** The client whose session owns this ephemeral znode. */
  readonly owner: string | null
  /** The clients that watch the znode on this server. */
  readonly watchers: readonly string[]
}

/** What a server holds in memory from this time on. */
export interface Contents {
  readonly at: Millis
  readonly host: string
  readonly znodes: readonly Znode[]
  /** Only a leader knows when sessions expire; other servers have an empty list. */
  readonly sessions: readonly {
    readonly client: string
    readonly timeout: Millis
    readonly deadline: Millis
  }[]
}

export interface RunData {
  readonly hosts: readonly string[]
  /** The server of each scripted client. */
  readonly homes: ReadonlyMap<string, string>
  readonly packets: readonly Packet[]
  readonly snapshots: readonly ServerSnapshot[]
  readonly paragraphs: readonly Paragraph[]
  readonly violations: readonly Violation[]
  readonly transactions: ReadonlyMap<Zxid, string>
  /** The faults that the scene itself injects. */
  readonly faults: readonly Action[]
  readonly steps: readonly Step[]
  readonly highlights: readonly Highlight[]
  /** The votes that looking servers have sent, including those that are not drawn. */
  readonly votes: readonly { readonly at: Millis; readonly host: string; readonly leader: string }[]
  readonly captions: readonly Caption[]
  readonly contents: readonly Contents[]
  readonly panels: readonly Panel[]
  /** Intervals that playback jumps over. */
  readonly skipped: readonly (readonly [from: Millis, to: Millis])[]
  /** Extra moments, which give a silence enough beats to be watched. */
  readonly ticks: readonly Millis[]
  /** The times at which a chapter continues with a new ensemble. */
  readonly restarts: readonly Millis[]
  readonly until: Millis
  /** Whether the hosts are full servers: times are in ms, not steps, and the reader can act. */
  readonly live: boolean
  /** Whether the run can be extended for as long as the reader watches. */
  readonly endless: boolean
  readonly observers: readonly string[]
  /** Describes an exhibit's bug; empty for other scenes. */
  readonly bug: string
  /** The scene's other endings, by their names in the address. */
  readonly endings: Readonly<Record<string, string>>
  /** The numbers of servers that the scene offers, the default first. */
  readonly counts: readonly number[]
}
