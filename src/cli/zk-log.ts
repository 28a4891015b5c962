/** `zk-log`: looks into transaction logs. What Java's `TxnLogToolkit` and `LogChopper` do, and a comparison. */
import fs from 'node:fs'
import { formatId, type Zxid } from '../kernel/index.ts'
import { LOG_HEADER_LENGTH } from '../storage/index.ts'
import {
  type LogEntry,
  lineOf,
  logFileOf,
  lostBehind,
  recordsOf,
  transactionOf,
} from './files/log-records.ts'
import { filesAt, UnusableFile } from './files/pieces.ts'
import { exactly, type ParsedArgs, runProgram, UsageError } from './files/program.ts'
import { toJson } from './shell/json.ts'

const USAGE = `Looks into the transaction logs of a ZooKeeper server. A data folder stands for all logs in it.

zk-log <log> ...                        prints one line for each transaction
    --from <zxid> --to <zxid>           only these
    --json                              each as JSON, with its data in base64
zk-log check <log> ...                  says what is in each file; ends with 1 when one is damaged
zk-log compare <left> <right>           finds the first difference; ends with 1 when there is one
zk-log cut <zxid> <log> <new file>      writes a new file with the transactions up to this one`

await runProgram(
  USAGE,
  { from: { type: 'string' }, to: { type: 'string' }, json: { type: 'boolean' } },
  {
    print,
    check,
    compare: (typed) => compare(...exactly<[string, string]>(typed, 'left', 'right')),
    cut: (typed) => cut(...exactly<[string, string, string]>(typed, 'zxid', 'log', 'new file')),
  },
)

function print({ names, options }: ParsedArgs): void {
  const from = zxid(options['from'] ?? '0')
  const to = options['to'] === undefined ? null : zxid(options['to'])
  for (const entry of entriesAt(names)) {
    if (to !== null && entry.zxid > to) return
    if (entry.zxid >= from)
      console.log(options['json'] ? toJson(transactionOf(entry)) : lineOf(entry))
  }
}

function check({ names }: ParsedArgs): void {
  for (const file of names.flatMap((name) => filesAt(name, 'log.'))) {
    const { count, first, last, trouble } = survey(file)
    const what =
      count === 0
        ? 'no transactions'
        : `${count} transactions, ${formatId(first)} to ${formatId(last)}`
    console.log(`${file}: ${what}${trouble === null ? '' : `, then damaged: ${trouble}`}`)
    if (trouble !== null) process.exitCode = 1
  }
}

function survey(file: string): {
  readonly count: number
  readonly first: Zxid
  readonly last: Zxid
  readonly trouble: string | null
} {
  let [count, first, last] = [0, 0n, 0n]
  try {
    let behind = LOG_HEADER_LENGTH
    for (const { zxid, end } of recordsOf(file)) {
      if (count++ === 0) first = zxid
      last = zxid
      behind = end
    }
    const lost = lostBehind(file, behind)
    const gap = `a part is missing at offset ${behind}, and no server reads the transactions that follow from offset ${lost}`
    return { count, first, last, trouble: lost === null ? null : gap }
  } catch (error) {
    if (!(error instanceof UnusableFile)) throw error
    return { count, first, last, trouble: error.message }
  }
}

/** Two servers of one ensemble may have purged differently: what one lacks at the beginning is no difference. */
function compare(left: string, right: string): void {
  const [a, b] = [entriesAt([left]), entriesAt([right])]
  let [x, y] = [a.next(), b.next()]
  while (!x.done && !y.done && x.value.zxid < y.value.zxid) x = a.next()
  while (!x.done && !y.done && y.value.zxid < x.value.zxid) y = b.next()
  let same = 0
  while (!x.done && !y.done && Buffer.compare(x.value.bytes, y.value.bytes) === 0) {
    same++
    ;[x, y] = [a.next(), b.next()]
  }
  if (x.done && y.done) return console.log(`The same ${same} transactions are in both.`)
  console.log(`${same} transactions are the same in both. Then:`)
  for (const [name, next] of [[left, x] as const, [right, y] as const])
    console.log(`${name}: ${next.done ? 'ends' : lineOf(next.value)}`)
  process.exitCode = 1
}

function cut(lastText: string, log: string, target: string): void {
  const last = zxid(lastText)
  if (fs.existsSync(target)) throw new UnusableFile(`${target} exists already: name a new file`)
  let kept = 0
  const wanted = (function* () {
    for (const entry of recordsOf(log)) {
      if (entry.zxid > last) return
      kept++
      yield entry
      // What comes next may be damaged: that is what people cut off.
      if (entry.zxid === last) return
    }
  })()
  const handle = fs.openSync(target, 'wx')
  for (const piece of logFileOf(wanted)) fs.writeSync(handle, piece)
  fs.closeSync(handle)
  console.log(`${target}: ${kept} transactions, up to ${formatId(last)}`)
}

function* entriesAt(names: readonly string[]): Generator<LogEntry> {
  for (const file of names.flatMap((name) => filesAt(name, 'log.'))) yield* recordsOf(file)
}

/** As in the names of the files and in ZooKeeper's messages: hexadecimal, with or without `0x`. */
function zxid(text: string | boolean): Zxid {
  const [, digits] = /^(?:0x)?([0-9a-f]{1,16})$/i.exec(String(text)) ?? []
  if (digits === undefined)
    throw new UsageError(`${text} is not a zxid: that is a hexadecimal number, such as 0x100000002`)
  return BigInt(`0x${digits}`)
}
