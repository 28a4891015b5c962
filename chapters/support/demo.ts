/**
 * Records the trace of a demo. A chapter's script adds headings, remarks and faults, and lets
 * machines take steps. Every view is later rendered from this trace alone. A demo needs no
 * ensemble: it can also consist of tables, single machines or plain messages.
 */
import {
  type Millis,
  type Note,
  note,
  type TraceRecord,
  traceHeaderToJson,
  traceRecordToJson,
} from '../../src/kernel/index.ts'
import type { Described, Simulator } from '../../src/simulator/index.ts'
import type { DecidingCode } from './deciding-code.ts'

/** The host name under which the script's own records appear in a trace. */
export const SCRIPT_HOST = 'stage'

/** One direction of a link between two hosts: from the first to the second. */
export type Link = readonly [from: string, to: string]

/** An action of the script, as an event in the trace. */
export type ScriptEvent =
  /** Begins a scene. */
  | { readonly kind: 'heading' }
  /** A paragraph. If it has a `step`, the lab stops there. */
  | { readonly kind: 'aside'; readonly step?: Step }
  /** An injected fault, or its repair. `cuts` are all links that are cut from now on. */
  | { readonly kind: 'fault'; readonly cuts?: readonly Link[] }
  /** The views leave out what lies between these two. They can be nested. */
  | { readonly kind: 'hide' | 'reveal' }
  /** The story cannot go on. */
  | { readonly kind: 'failure' }
  /** The story is over, and the ensemble's checkers have found a violation. */
  | { readonly kind: 'verdict' }
  /** The last step has shown a violation that no checker can see while the run goes on. */
  | { readonly kind: 'violation'; readonly checker: string }
  | {
      readonly kind: 'highlight'
      readonly groups: readonly { readonly label: string; readonly members: readonly string[] }[]
    }
  | ({ readonly kind: 'caption'; readonly host: string } & Caption)
  /** Lines that are printed as they are. */
  | { readonly kind: 'table'; readonly rows: readonly string[] }

/** A sentence at which the lab stops. */
export interface Step {
  /**
   * What the stage highlights: a host (`s3`, `Ada`), `leaders`, `log s3`, `log s3 Ben`, `tree s1`,
   * `tree s1 /free`, `count s3`, `timer Ada`, `link s1 s3`, `side s3` or `group LABEL`. A `*` in
   * place of the server means every server.
   */
  readonly focus: string
  /** The function that decides what the sentence says. */
  readonly code?: DecidingCode | undefined
  /** Makes the step a question. The next step has the answer. */
  readonly choices?: readonly string[]
  /** What really happened, as one of the previous step's choices. */
  readonly answer?: string
}

/**
 * The state of a host that the lab cannot read, such as a Paxos acceptor or a Raft server. A host
 * that is not named like a server, such as a gate that checks tokens, shows its lines on a card.
 */
export interface Caption {
  readonly lines: readonly string[]
  /** Stands where a Zab server has its epoch, such as `term 2`. */
  readonly term?: string
  /** The colour of a card. Without it, the lines follow what the client's packets have shown. */
  readonly tone?: 'plain' | 'waiting' | 'good' | 'bad'
  readonly log?: readonly {
    readonly label: string
    readonly state: 'written' | 'durable' | 'applied' | 'cut'
  }[]
  readonly role?: 'down' | 'looking' | 'leading' | 'following'
  /** The server that this host votes for. */
  readonly vote?: string
}

/** A message between hosts that are not in an ensemble. Views filter messages by `name`. */
export interface ScriptMessage extends Described {
  readonly kind: 'message'
  readonly to: string
}

type Effects = readonly { readonly kind: string }[]

export class Demo {
  /** The trace, line by line. */
  readonly lines: string[] = []
  /** The time of the run in ms. A small world that has a clock sets it. */
  clock: () => Millis
  /** The story's ensemble, if it has one. Its state explains a story that cannot finish. */
  sim: Simulator | null = null
  onRecord: (step: TraceRecord, line: string) => void = () => {}

  /** @param clock returns the time of the run in ms; by default, time stands still */
  constructor(
    seed: bigint,
    options: Readonly<Record<string, unknown>>,
    clock: () => Millis = () => 0,
  ) {
    this.clock = clock
    this.lines.push(traceHeaderToJson(seed, options))
  }

  /** Records one step of a machine: its event, its effects and its notes. */
  step(host: string, machine: string, event: { readonly kind: string }, effects: Effects): void {
    const notes = effects.filter((effect): effect is Note => effect.kind === 'note')
    this.record({
      host,
      machine,
      event,
      effects: effects.filter(({ kind }) => kind !== 'note'),
      notes,
    })
  }

  /** Records a note for a host that has no machine. */
  think(host: string, name: string, text: string): void {
    this.record({
      host,
      machine: SCRIPT_HOST,
      event: { kind: 'thinks' },
      effects: [],
      notes: [note(name, text, 'the script')],
    })
  }

  /** Records a message between hosts that have no machines. */
  recordMessage(from: string, to: string, name: string, text: string): void {
    const message: ScriptMessage = { kind: 'message', to, name, text }
    this.record({
      host: from,
      machine: SCRIPT_HOST,
      event: { kind: 'tells' },
      effects: [message],
      notes: [],
    })
  }

  /** Adds a step to the trace, with the demo's next sequence number and current time. */
  record(step: Omit<TraceRecord, 'seq' | 'at'>): void {
    const record = { ...step, seq: this.lines.length, at: this.clock() }
    const line = traceRecordToJson(record)
    this.lines.push(line)
    this.onRecord(record, line)
  }

  /** Records an action of the script. A reader's script is not type-checked, and may say 42. */
  direct(event: ScriptEvent, text: unknown = ''): void {
    this.record({
      host: SCRIPT_HOST,
      machine: SCRIPT_HOST,
      event,
      effects: [],
      notes: [note(event.kind, String(text), 'the script')],
    })
  }
}
