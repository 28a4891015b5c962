/** What a story can say. Faults need no words: the simulator reports each one as it happens. */
import type { Millis } from '../../src/kernel/index.ts'
import type { Simulator } from '../../src/simulator/index.ts'
import { columns } from './columns.ts'
import type { DecidingCode } from './deciding-code.ts'
import type { Caption, Demo, Step } from './demo.ts'
import { logTable } from './log-table.ts'

/** Separates a step from the events before and after it, so that the lab can stop there. */
const INSTANT: Millis = 0.01

/** The methods are bound, so a script can take them apart: `async (sim, { say, ask }) => …`. */
export class Narration {
  readonly seed: bigint
  /** The chapter's flags that were given, without their dashes. */
  readonly flags: ReadonlySet<string>
  /** The trace itself, for a story that drives single machines or a small world. */
  readonly trace: Demo
  private readonly sim: Simulator | null

  constructor(trace: Demo, sim: Simulator | null, seed: bigint, flags: ReadonlySet<string>) {
    this.trace = trace
    this.sim = sim
    this.seed = seed
    this.flags = flags
  }

  /** The lab stops at this text, highlights `focus`, and links to `code` (see {@link Step}). */
  readonly say = (text: string, focus = '', code?: DecidingCode): void =>
    this.step(text, { focus, code })

  /** Asks for a prediction. The next step must be its {@link answer}. */
  readonly ask = (
    text: string,
    choices: readonly string[],
    focus = '',
    code?: DecidingCode,
  ): void => this.step(text, { focus, choices, code })

  /** Says which choice came true. Compute it from the run: the reader may edit the story. */
  readonly answer = (choice: string, text: string, focus = '', code?: DecidingCode): void =>
    this.step(text, { focus, answer: choice, code })

  /** A paragraph at which the lab does not stop. */
  readonly remark = (text: string): void => this.trace.direct({ kind: 'aside' }, text)

  readonly heading = (text: string): void => this.trace.direct({ kind: 'heading' }, text)

  /** Announces a fault for which the simulator has no verb. */
  readonly fault = (text: string): void => this.trace.direct({ kind: 'fault' }, text)

  /** Prints lines as they are. */
  readonly show = (rows: readonly string[]): void => this.trace.direct({ kind: 'table', rows })

  /** Prints rows of cells in aligned columns. */
  readonly table = (rows: readonly (readonly unknown[])[]): void =>
    this.show(columns(rows.map((row) => row.map(String))))

  /** Prints what is on each server's disk: its `currentEpoch` and its log. */
  readonly showLogs = (): void => this.show(logTable(this.sim?.servers ?? []))

  /** Runs a part of the story without showing it, such as its preparation. */
  readonly quietly = async <T>(part: () => T | Promise<T>): Promise<T> => {
    this.trace.direct({ kind: 'hide' })
    try {
      return await part()
    } finally {
      this.trace.direct({ kind: 'reveal' })
    }
  }

  /** In the lab, outlines sets of servers with their labels. Replaces the earlier outlines. */
  readonly highlight = (sets: Readonly<Record<string, readonly unknown[]>>): void => {
    const groups = Object.entries(sets).map(([label, all]) => ({ label, members: all.map(String) }))
    this.trace.direct({ kind: 'highlight', groups })
  }

  /** In the lab, shows the state of a host that is not a full server, such as an acceptor. */
  readonly caption = (host: string, caption: Caption): void =>
    this.trace.direct({ kind: 'caption', host, ...caption })

  private step(text: string, step: Step): void {
    if (this.sim?.isAbandoned) return
    this.passInstant()
    this.trace.direct({ kind: 'aside', step: { ...step, focus: String(step.focus) } }, text)
    this.passInstant()
  }

  private passInstant(): void {
    const { sim } = this
    if (sim?.loop.isBetweenEvents && !sim.isAbandoned)
      sim.ensemble.world.runUntil(Math.round((sim.now + INSTANT) * 1000) / 1000)
  }
}
