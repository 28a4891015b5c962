/** The demo in which a claim is tested. It collects the findings and the messages. */

import { fromUtf8, parseTrace, type TraceRecord } from '../../src/kernel/index.ts'
import { createPeer } from '../../src/peer/index.ts'
import {
  Conversation,
  type CreateServer,
  type EnsembleOptions,
  type Message,
} from '../../src/simulator/index.ts'
import { AsyncDemo } from '../support/async-demo.ts'
import { type Link, SCRIPT_HOST } from '../support/demo.ts'
import { wrapped } from '../support/render.ts'
import { type Finding, type Verdict, verdictOf, WORDS } from './verdict.ts'

/** The part of a claim that a run needs. */
export interface Experiment {
  readonly number: number
  /** The claim, in a few words. */
  readonly claim: string
  /** The book's verdict. The run must reach the same one. */
  readonly verdict: Verdict
  /** The correct statement, or the reason. */
  readonly truth: string
  /** Runs the experiment and reports its findings. */
  readonly evidence: (run: Run) => void | Promise<void>
}

/** Long enough for a commit to reach all servers on a quiet network, in ms. */
const A_MOMENT = 50

export interface Judgement {
  readonly verdict: Verdict
  readonly findings: readonly Finding[]
  /** The trace, line by line. */
  readonly lines: readonly string[]
}

/**
 * Runs a claim's experiment and returns the verdict.
 * @param servers creates the servers, unless the experiment brings its own
 */
export async function judge(
  claim: Experiment,
  seed: bigint,
  servers: CreateServer = createPeer,
): Promise<Judgement> {
  const run = new Run(claim, seed, servers)
  await claim.evidence(run)
  const { findings, lines } = run
  const verdict = verdictOf(findings)
  run.show(findings.flatMap(({ holds, seen }) => marked(holds ? '✔' : '✘', seen)))
  const words =
    verdict === claim.verdict
      ? ''
      : `(The book says "${WORDS[claim.verdict]}", so either the book or this run is wrong.) `
  run.say('aside', 'verdict', `${WORDS[verdict].toUpperCase()}. ${words}${claim.truth}`)
  return { verdict, findings, lines }
}

export class Run extends AsyncDemo {
  readonly findings: Finding[] = []
  private readonly servers: CreateServer
  /** The next heading, or null once it has been printed. */
  private title: string | null

  constructor(claim: Pick<Experiment, 'number' | 'claim'>, seed: bigint, servers: CreateServer) {
    super(seed, { chapter: '13-claims', claim: claim.number })
    this.servers = servers
    this.title = `${claim.number} · ${claim.claim}`
  }

  /** Opens an ensemble and waits until all servers serve. `title` starts a new section. */
  override async open(
    changes: Partial<Omit<EnsembleOptions, 'seed'>> = {},
    createServer = this.servers,
    title = 'Once more',
  ): Promise<void> {
    await super.open(changes, createServer)
    this.title ??= title
  }

  /** Reports a finding. `holds` is true if it agrees with the claim. */
  found(holds: boolean, seen: string): void {
    this.findings.push({ holds, seen })
  }

  aside(text: string): void {
    this.say('aside', 'aside', text)
  }

  /** Announces an injected fault. */
  fault(text: string): void {
    this.say('fault', 'fault', text)
  }

  /** Ends a server at once. */
  kill(name: string): void {
    this.ensemble.world.crash(name, 'kill')
  }

  /** Waits until all running servers serve in the same epoch. */
  async gathered(): Promise<void> {
    const running = () => this.ensemble.members.filter(({ name }) => this.ensemble.world.isUp(name))
    const epoch = () => this.ensemble.leader()?.serving?.epoch
    await this.until(
      'all that run serve',
      () => epoch() !== undefined && running().every(({ serving }) => serving?.epoch === epoch()),
    )
  }

  /**
   * Waits until all serving servers have applied the same transactions and nothing is in flight.
   */
  async settled(): Promise<void> {
    const serving = () => this.ensemble.members.filter(({ serving }) => serving !== null)
    await this.until(
      'all have applied the same',
      () => new Set(serving().map(({ lastZxid }) => lastZxid)).size === 1,
    )
    await this.wait(A_MOMENT)
  }

  /** The messages since the ensemble was opened, in order. `names` limits them to these packets. */
  said(...names: readonly string[]): Message[] {
    const conversation = new Conversation()
    const { records } = parseTrace(this.lines.join('\n'))
    const messages = records.flatMap((record) =>
      record.machine === SCRIPT_HOST ? [] : conversation.observe(record),
    )
    return names.length === 0 ? messages : messages.filter(({ name }) => names.includes(name))
  }

  /** The machines' notes with these names, in order. */
  notes(
    ...names: readonly string[]
  ): { readonly at: number; readonly host: string; readonly name: string }[] {
    const { records } = parseTrace(this.lines.join('\n'))
    return records.flatMap(({ at, host, notes }) =>
      notes.filter(({ name }) => names.includes(name)).map(({ name }) => ({ at, host, name })),
    )
  }

  /** The lines of a server's text log. */
  logged(server: string): string[] {
    const { records } = parseTrace(this.lines.join('\n'))
    const effects = records
      .filter(({ host }) => host === server)
      .flatMap(
        (record) =>
          record.effects as readonly { readonly kind: string; readonly message?: string }[],
      )
    return effects.flatMap(({ kind, message }) =>
      kind === 'log' && message !== undefined ? [message] : [],
    )
  }

  /** The data at a path in a server's tree, as text. Null if the znode does not exist. */
  dataAt(server: string, path: string): string | null {
    const node = this.peer(server).database.tree.getNode(path)
    return node === undefined ? null : fromUtf8(node.data ?? new Uint8Array(0))
  }

  /** All links between two groups, in both directions. */
  linksBetween(one: readonly string[], other: readonly string[]): Link[] {
    return one.flatMap((a) =>
      other.flatMap((b): Link[] => [
        [a, b],
        [b, a],
      ]),
    )
  }

  /** Prints the pending heading before the first visible step. */
  override record(step: Omit<TraceRecord, 'seq' | 'at'>): void {
    const { title } = this
    if (title !== null && step.host === SCRIPT_HOST && step.notes[0]?.name !== 'opening') {
      this.title = null
      this.say('heading', 'claim', title)
    }
    super.record(step)
  }
}

/** Prefixes a sentence with a mark, and wraps it to the terminal's width. */
function marked(mark: string, text: string): string[] {
  return wrapped(text, 75).map((line, i) => `  ${i === 0 ? mark : ' '} ${line}`)
}
