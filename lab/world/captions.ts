/**
 * Captions for the hosts of the chapters' small worlds. These hosts have no state that the lab
 * could read, so a caption is derived from the messages that a host sends.
 */
import type { ScriptMessage } from '../../chapters/support/demo.ts'
import type { Millis } from '../../src/kernel/index.ts'
import type { Caption } from './run-data.ts'

/** The longest line that fits below a server. */
const WIDTH = 26

export class Captions {
  readonly all: Caption[] = []
  private readonly latest = new Map<string, Caption>()

  set(caption: Caption): void {
    this.latest.set(caption.host, caption)
    this.all.push(caption)
  }

  /** Removes the captions of these hosts, or of all hosts. */
  clear(at: Millis, hosts: readonly string[] = [...this.latest.keys()]): void {
    for (const host of hosts) this.set({ at, host, lines: [] })
  }

  sent(at: Millis, host: string, { name, text }: ScriptMessage): void {
    const [, vote] = /^LOOKING: (\d+)/.exec(text) ?? []
    const [, ballot] = /(\d+\.\d+)/.exec(text) ?? []
    if (name === 'VOTE') {
      if (vote !== undefined) this.set({ at, host, lines: [], role: 'looking', vote: `s${vote}` })
    } else if (name === 'promise') {
      const accepted = this.latest.get(host)?.lines.slice(1) ?? []
      this.set({ at, host, lines: [`promised ${ballot}`, ...accepted] })
    } else if (name === 'accepted') {
      this.set({ at, host, lines: [`promised ${ballot}`, shortened(text)] })
    } else if (!/^(CALL|INITIAL|CLOSE|prepare|accept|reject)$/.test(name)) {
      this.set({ at, host, lines: [shortened(`sent: ${text}`)] })
    }
  }

  elected(at: Millis, host: string, state: string): void {
    const role = state === 'LEADING' ? 'leading' : 'following'
    this.set({ at, host, role, lines: [role === 'leading' ? 'leads' : 'follows'] })
  }
}

function shortened(text: string): string {
  const plain = text.replace(/ 0x[0-9a-f]+/g, '')
  return plain.length > WIDTH ? `${plain.slice(0, WIDTH - 1)}…` : plain
}
