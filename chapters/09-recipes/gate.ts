/** The gate is not a ZooKeeper client. It knows only the highest token that it has seen. */
import { formatId } from '../../src/kernel/index.ts'
import { admits } from '../../src/recipes/index.ts'
import type { Narration } from '../support/narration.ts'

export interface Ticket {
  readonly printer: string
  readonly number: number
  readonly token: bigint
  /** The highest token that the gate had seen before. */
  readonly seen: bigint
  /** The printer that had sent that token. Only the narration uses it. */
  readonly seenFrom: string | undefined
  readonly outcome: 'printed' | 'refused'
}

export function createGate({ trace, caption }: Narration) {
  const tickets: Ticket[] = []
  let highest = 0n

  function print(printer: string, number: number, token: bigint): Ticket {
    const outcome = admits(highest, token) ? 'printed' : 'refused'
    const seenFrom = tickets.find((one) => one.token === highest)?.printer
    const ticket: Ticket = { printer, number, token, seen: highest, seenFrom, outcome }
    tickets.push(ticket)
    if (token > highest) highest = token

    trace.recordMessage(printer, 'gate', 'ticket', `ticket ${number}, token ${formatId(token)}`)
    caption(printer, { lines: [`token ${formatId(token)}`] })
    caption('gate', { lines: [`highest ${formatId(highest)}`, `${printer}: ${outcome}`] })
    return ticket
  }

  return { print, tickets }
}
