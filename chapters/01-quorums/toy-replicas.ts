/**
 * Toy servers that store the theatre's seats. They confirm a sale once a quorum has recorded it.
 */
import type { Sid } from '../../src/kernel/index.ts'
import type { QuorumVerifier } from '../../src/quorum/index.ts'
import type { Demo } from '../support/demo.ts'

const APP = 'app'

export class Office {
  private readonly demo: Demo
  private readonly names: readonly string[]
  private readonly verifier: QuorumVerifier
  /** The owner of each seat, as each server knows it. */
  private readonly books = new Map<string, Map<string, string>>()
  private readonly lost = new Set<string>()
  /** The sales that were confirmed to the application, in order. */
  readonly confirmed: { readonly seat: string; readonly owner: string }[] = []

  constructor(demo: Demo, servers: number, verifier: QuorumVerifier) {
    this.demo = demo
    this.names = Array.from({ length: servers }, (_, i) => `s${i + 1}`)
    this.verifier = verifier
    for (const name of this.names) this.books.set(name, new Map())
  }

  /** Partitions the network into these sides. A server that is on no side is isolated. */
  split(sides: readonly (readonly string[])[], text: string): void {
    const sideOf = (name: string) => sides.findIndex((side) => side.includes(name))
    const links = this.names.flatMap((from) =>
      this.names
        .filter((to) => from !== to && (sideOf(from) !== sideOf(to) || sideOf(from) < 0))
        .map((to) => [from, to] as const),
    )
    for (const [from, to] of links) this.lost.add(`${from}>${to}`)
    this.demo.cut(links, 'fault', text)
  }

  mend(text: string): void {
    this.lost.clear()
    this.demo.heal('fault', text)
  }

  /**
   * The application asks one server to sell a seat. That server asks the others to record the sale,
   * and counts their replies.
   */
  sell(at: string, seat: string, owner: string): void {
    const { demo, names } = this
    demo.recordMessage(APP, at, 'SELL', `sell ${seat} to ${owner}`)
    const answers = new Map(
      names
        .filter((name) => name === at || this.reaches(at, name))
        .map((name) => [name, this.note(name, seat, owner)]),
    )
    for (const name of names) {
      if (name === at) continue
      demo.recordMessage(at, name, 'NOTE', `note: ${seat} is ${owner}'s`)
      const answer = answers.get(name)
      if (answer !== undefined)
        demo.recordMessage(name, at, 'NOTED', answer === owner ? 'noted' : `no, it is ${answer}'s`)
    }
    const taken = [...answers.values()].find((answer) => answer !== owner)
    if (taken !== undefined)
      return demo.recordMessage(at, APP, 'TAKEN', `${seat} is taken, by ${taken}`)
    this.count(at, seat, owner, [...answers.keys()])
  }

  /** One row for each server: the owner of the seat, as far as that server knows. */
  table(seat: string): string[][] {
    return [['', seat], ...this.names.map((name) => [name, this.books.get(name)?.get(seat) ?? '·'])]
  }

  private count(at: string, seat: string, owner: string, noted: readonly string[]): void {
    const isQuorum = this.verifier.containsQuorum(new Set(noted.map(sidOf)))
    const who = `${noted.join(', ')} ${noted.length === 1 ? 'has' : 'have'} noted it`
    this.demo.think(
      at,
      'counts',
      isQuorum ? `${who}: enough.` : `${who}: not enough. ${at} cannot confirm.`,
    )
    if (!isQuorum) return
    this.confirmed.push({ seat, owner })
    this.demo.recordMessage(at, APP, 'SOLD', `${seat} is sold to ${owner}`)
  }

  /** Records a sale unless the seat is taken. Returns the seat's owner. */
  private note(name: string, seat: string, owner: string): string {
    const book = this.books.get(name) as Map<string, string>
    const present = book.get(seat) ?? owner
    book.set(seat, present)
    return present
  }

  private reaches(from: string, to: string): boolean {
    return !this.lost.has(`${from}>${to}`)
  }
}

/** The id of a server by its name. */
export function sidOf(name: string): Sid {
  return BigInt(name.slice(1))
}
