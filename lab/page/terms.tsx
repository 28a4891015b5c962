/** ZooKeeper's terms, explained in a popover wherever they appear. */
import { useId, useRef } from 'preact/hooks'

const MEANINGS: Readonly<Record<string, string>> = {
  zxid:
    'Zxid: the number of a transaction. 1.3 is transaction 3 of epoch 1. In its logs, ' +
    'ZooKeeper prints this number as 0x100000003.',
  epoch: 'Epoch: the time of one leader. Each new leader begins a new epoch.',
  round: 'Round: the number of an election. A server adds one for each new election.',
  quorum: 'Quorum: enough servers to decide, usually more than half of those that have a vote.',
  session:
    'Session: what connects a client with the ensemble. ' +
    'It survives a broken connection and a change of server.',
  diff: 'DIFF: the leader sends a server only the transactions that the server misses.',
  trunc: 'TRUNC: the leader tells a server to truncate its log.',
  snap: 'SNAP: the leader sends a server a copy of its whole database.',
  newleader:
    'NEWLEADER: the leader has sent its whole history. ' +
    'The server writes it to disk and acknowledges that.',
  uptodate: 'UPTODATE: the leader tells a server that it may serve clients now.',
}

/** Phases and message names. These match only in capitals, because most are also plain English. */
const CAPITALS: Readonly<Record<string, string>> = {
  LOOKING:
    'LOOKING: the server has no leader. It tells the others which server it would follow, ' +
    'until a quorum agrees.',
  LEADING: 'LEADING: the server has won the election. It puts all writes into one order.',
  FOLLOWING: 'FOLLOWING: the server has a leader, and writes what the leader proposes.',
  OBSERVING: 'OBSERVING: the server has a leader and learns every write, but has no vote.',
  DISCOVERY:
    'Discovery, the first phase after an election: ' +
    'the leader finds a quorum of followers and agrees with them on a new epoch.',
  SYNCHRONIZATION:
    'Synchronization, the second phase: the leader gives its followers its own history, ' +
    'so that all logs are equal.',
  BROADCAST:
    'Broadcast, the third phase and the usual one: the leader proposes each write, ' +
    'and commits it when a quorum has it on disk.',
  PROPOSAL: 'PROPOSAL: the leader sends a write to a server, which has to write it to its disk.',
  ACK: 'ACK: a server tells the leader that it has written something to its disk.',
  COMMIT: 'COMMIT: a quorum has the write on disk. Now each server applies it.',
  INFORM: 'INFORM: the leader sends a committed write to an observer.',
  REQUEST: 'REQUEST: a server passes a client’s write on to the leader.',
  FOLLOWERINFO:
    'FOLLOWERINFO: a server wants to follow this leader. ' +
    'It reports the highest epoch that it has promised.',
  OBSERVERINFO:
    'OBSERVERINFO: a server wants to observe this leader. ' +
    'It reports the highest epoch that it has promised.',
  LEADERINFO:
    'LEADERINFO: the leader proposes a new epoch, higher than all that the servers have promised.',
  ACKEPOCH:
    'ACKEPOCH: a server promises to follow no leader of an earlier epoch, ' +
    'and reports how far its log reaches.',
  VOTE: 'VOTE: a server tells another one which server it would follow.',
}

const TERMS = [...Object.keys(MEANINGS), ...Object.keys(CAPITALS)]

/** “Round” is a term only before a number, and `snap/` is a folder. */
const WORD = new RegExp(
  `(?<![/\\w])(${TERMS.join('|').replace('round', 'round(?= \\d)')})(?=s?\\b)(?!/)`,
  'i',
)

/** The meaning of a message name, without the name; undefined for client requests. */
export function meaningOf(name: string): string | undefined {
  const meaning = CAPITALS[name] ?? MEANINGS[name.toLowerCase()]
  return meaning?.replace(/^\w+: (.)/, (_, first: string) => first.toUpperCase())
}

/**
 * A text whose terms show their meaning on hover, on tap, and by keyboard unless `tabIndex` is -1.
 */
export function Terms({
  text,
  tabIndex = 0,
}: {
  readonly text: string
  readonly tabIndex?: number
}) {
  // The captured terms are at the odd indices.
  const parts = text.split(WORD)
  return (
    <>
      {parts.map((part, i) => {
        const meaning = meaningAt(parts, i)
        if (meaning !== undefined) {
          // Keep adjacent punctuation on the term's line.
          const before = /\S*$/.exec(parts[i - 1] ?? '')
          const after = /^\S*/.exec(parts[i + 1] ?? '')
          return (
            <span key={`${i} ${part}`} class="whole">
              {meaningAt(parts, i - 2) !== undefined && !/\s/.test(parts[i - 1] ?? '')
                ? ''
                : before}
              <Term word={part} meaning={meaning} tabIndex={tabIndex} />
              {after}
            </span>
          )
        }
        const rest = meaningAt(parts, i - 1) === undefined ? part : part.replace(/^\S*/, '')
        return meaningAt(parts, i + 1) === undefined ? rest : rest.replace(/\S*$/, '')
      })}
    </>
  )
}

/** The meaning of one part of a text that was split; undefined for plain text. */
function meaningAt(parts: readonly string[], i: number): string | undefined {
  const part = parts[i]
  return i % 2 === 0 || part === undefined
    ? undefined
    : (CAPITALS[part] ?? MEANINGS[part.toLowerCase()])
}

function Term({
  word,
  meaning,
  tabIndex,
}: {
  readonly word: string
  readonly meaning: string
  readonly tabIndex: number
}) {
  const id = useId()
  const bubble = useRef<HTMLSpanElement>(null)

  // Hovering has already opened the popover, so the click must not close it.
  const isPointedAt = useRef(false)
  const point = (event: PointerEvent, isThere: boolean) => {
    if (event.pointerType !== 'mouse') return
    isPointedAt.current = isThere
    bubble.current?.togglePopover(isThere)
  }

  return (
    <>
      <button
        type="button"
        class="word"
        tabIndex={tabIndex}
        popovertarget={id}
        style={`anchor-name: --${id}`}
        onPointerEnter={(event) => point(event, true)}
        onPointerLeave={(event) => point(event, false)}
        onClick={(event) => isPointedAt.current && event.detail > 0 && event.preventDefault()}
      >
        {word}
      </button>
      <span class="meaning" popover="auto" id={id} ref={bubble} style={`position-anchor: --${id}`}>
        {meaning}
      </span>
    </>
  )
}
