/** Short labels for the things on the stage. */

import { counterOf, epochOf, formatId, type Zxid } from '../../src/kernel/index.ts'
import type { Packet, ServerSnapshot } from '../../src/simulator/index.ts'
import { formatResult } from '../../src/simulator/trace/client-sentences.ts'
import { numberOf, shortPath } from '../world/entries.ts'
import type { Playback } from './playback.ts'

/** The kind of a message, which decides its colour. */
export type Family = 'proposal' | 'ack' | 'commit' | 'vote' | 'client' | 'sync'

const FAMILIES: Readonly<Record<string, Family>> = {
  PROPOSAL: 'proposal',
  ACK: 'ack',
  COMMIT: 'commit',
  INFORM: 'commit',
  VOTE: 'vote',
  INITIAL: 'vote',
  prepare: 'vote',
  promise: 'ack',
  accept: 'proposal',
  accepted: 'commit',
  reject: 'sync',
}

const LONGEST = 24

export function familyOf({ name, port }: Packet): Family {
  return FAMILIES[name] ?? (port === 'quorum' ? 'sync' : 'client')
}

/** The label of a message in flight, with what it carries: a write's value, or a vote's zxid. */
export function labelOf({ name, text, record, sent }: Packet, playback: Playback): string {
  if (record?.kind === 'vote' && record.notification.leader >= 0n) {
    const { state, leader, zxid } = record.notification
    // A server that has a leader does not vote: it only names that leader.
    if (state !== 'LOOKING') return `s${leader} already leads`
    return `VOTE s${leader}, zxid ${plainNumber(formatId(zxid))}`
  }
  if (name === 'VOTE') return name

  if (record?.kind === 'quorum') {
    const carried = record.zxid
    if (carried <= 0n || counterOf(carried) === 0n) return name
    if (/^(DIFF|TRUNC|SNAP)$/.test(name)) return `${name} to ${numberOf(carried)}`
    const isTransaction = /^(PROPOSAL|ACK|COMMIT|INFORM)$/.test(name)
    return isTransaction ? `${name} ${playback.entryOf(carried, sent).label}` : name
  }

  if (record?.kind === 'reply') return shortPath(formatResult(record))
  const plain = shortPath(plainNumbers(text)).replace(/^(\w+)2 /, '$1 ')
  return plain.length > LONGEST ? `${plain.slice(0, LONGEST - 1)}…` : plain
}

const ROLES: Readonly<Record<ServerSnapshot['role'], string>> = {
  down: 'is down',
  starting: 'reads its disk',
  looking: 'looks for a leader',
  leading: 'leads',
  following: 'follows',
  observing: 'observes',
  alone: 'stands alone',
}

/** What a server does before it serves, and the phase of Zab that this belongs to. */
const STEPS: Readonly<Record<string, readonly [does: string, phase: string]>> = {
  discovery: ['gathers followers', 'DISCOVERY'],
  synchronization: ['shares its log', 'SYNCHRONIZATION'],
  idle: ['connects to leader', 'DISCOVERY'],
  connecting: ['connects to leader', 'DISCOVERY'],
  registering: ['connects to leader', 'DISCOVERY'],
  promising: ['joins the epoch', 'DISCOVERY'],
  promised: ['joins the epoch', 'DISCOVERY'],
  restoring: ['copies the log', 'SYNCHRONIZATION'],
  receiving: ['copies the log', 'SYNCHRONIZATION'],
  snapshotting: ['writes to disk', 'SYNCHRONIZATION'],
  logging: ['writes to disk', 'SYNCHRONIZATION'],
  entering: ['writes to disk', 'SYNCHRONIZATION'],
  synchronized: ['is up to date', 'SYNCHRONIZATION'],
  broadcast: ['begins to serve', 'BROADCAST'],
  abandoned: ['lost its leader', 'LOOKING'],
}

/** The server's Zab phase by ZooKeeper's name, or null if it has none. */
export function phaseOf({ role, serving, phase }: ServerSnapshot): string | null {
  if (role === 'looking') return 'LOOKING'
  if (role === 'down' || role === 'starting' || role === 'alone') return null
  return serving ? 'BROADCAST' : (STEPS[phase]?.[1] ?? null)
}

/** What a server does, in words. */
export function roleOf({ role, serving, phase, epochs }: ServerSnapshot): string {
  if (role === 'down' && epochs.accepted === 0) return 'has not started'
  if (role === 'starting' && phase === 'draining') return 'finishes its log'
  if (serving || role === 'down' || role === 'looking' || role === 'starting') return ROLES[role]
  return STEPS[phase]?.[0] ?? phase
}

/** A number as ZooKeeper prints it, such as `0x100000002`. */
const PRINTED = /0x[0-9a-f]+/g

/** A number above these limits is not an epoch or a zxid, but a session id or a marker. */
const LAST_SMALL = 0xffffn
const LAST_EPOCH = 0xffffffn

/** Rewrites each zxid in a text to the stage's form: 1.2 for `0x100000002`. */
export function plainNumbers(text: string): string {
  return text.replace(PRINTED, (printed) => plainNumber(printed))
}

/** Like {@link plainNumbers}, but keeps the columns of a table aligned. */
export function plainTable(text: string): string {
  return text.replace(/0x[0-9a-f]+( *)/g, (printed, spaces: string) => {
    const plain = plainNumber(printed.trimEnd())
    return spaces === '' ? plain : plain.padEnd(printed.length)
  })
}

function plainNumber(printed: string): string {
  const number = BigInt(printed)
  // Epochs, and the zxids of epoch 0.
  if (number <= LAST_SMALL) return String(number)
  return epochOf(number) > 0n && epochOf(number) <= LAST_EPOCH ? numberOf(number) : printed
}

/**
 * Rewrites a machine's note with the stage's names: `s3` for server 3, 1.2 for zxid 0x100000002.
 * The result follows the host's name, so it starts with a colon if it is a sentence of its own.
 */
export function inPlainWords(
  text: string,
  host: string,
  transactions: ReadonlyMap<Zxid, string>,
  name = '',
): string {
  // Drop the hint that explains a transcript's symbols.
  const numbered = plainNumbers(text.replace(/[^.]*●[^.]*\./g, ''))
  const named = numbered.replace(
    /(?:\b[Ss]ervers? |(?<=its leader ))(\d+(?:, \d+)*)/g,
    (_, sids: string) => sids.replace(/\d+/g, (sid) => `s${sid}`),
  )
  const own = afterHostName(named, host)

  const what = name === 'proposed' && transactions.get(BigInt(text.match(PRINTED)?.[0] ?? 0))
  return what ? `${own.replace(/\.$/, '')}: ${what}` : own
}

/** The text as it continues after the host's name, which the narration prints first. */
function afterHostName(text: string, host: string): string {
  if (text.startsWith(`${host} `)) return text.slice(host.length + 1)
  return /^[A-Zs]/.test(text) && host !== '' ? `: ${text}` : text
}
