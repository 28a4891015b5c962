/** The sentences of chapter 09's first story that depend on how the run went. */
import { formatId } from '../../src/kernel/index.ts'
import type { Ticket } from './gate.ts'

export function question(tickets: readonly Ticket[]): string {
  const isSent = tickets.filter(({ printer }) => printer === tickets[0]?.printer).length > 1
  return isSent
    ? 'p1 has sent its second ticket already. What has become of it?'
    : 'p1 was about to send its second ticket. What will become of it?'
}

export function secondTicket(ticket: Ticket | undefined) {
  if (ticket === undefined) return { choice: 'It is never sent', reason: 'p1 is not running.' }

  return { choice: `It is ${ticket.outcome}`, reason: decisionOfGate(ticket) }
}

function decisionOfGate(ticket: Ticket): string {
  const token = formatId(ticket.token)
  if (ticket.seen <= ticket.token)
    return `When the ticket came, the gate had seen no token higher than ${ticket.printer}’s, ${token}.`

  const sent = `${ticket.printer} sends its old token, ${token}`
  const seen = `has seen the higher ${formatId(ticket.seen)} from ${ticket.seenFrom}`
  if (ticket.outcome === 'refused') return `${sent}, but the gate ${seen}.`
  return `${sent}. The gate accepts it, although it ${seen}.`
}

export function ticketTable(tickets: readonly Ticket[]): unknown[][] {
  const rows = tickets.map((one) => [one.printer, one.number, formatId(one.token), one.outcome])
  return [['printer', 'ticket', 'token', ''], ...rows]
}
