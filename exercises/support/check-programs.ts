/** Checks a program that uses the client: runs it under `withEachFault`, and explains a failure. */
import { isKeeperError, type ZooKeeper } from '../../src/client/index.ts'
import type { FaultChooser, Injector } from '../../src/simulator/script/injector.ts'
import type { FaultName } from '../../src/simulator/script/program-faults.ts'
import type { SearchFailure } from '../../src/simulator/script/report.ts'
import type { Simulator } from '../../src/simulator/script/simulator.ts'
import { never, placeOf } from '../../src/simulator/script/waits.ts'
import type { RequestRecord } from '../../src/simulator/trace/records.ts'
import { type SearchOptions, type Simulation, withEachFault } from '../../src/testing.ts'
import { WrongAnswer } from './check.ts'
import type { Checks } from './exercise.ts'
import { clearPrints } from './prints.ts'

/** A single run, in which only the script causes faults. */
export const ONE_RUN = { repeat: 'seed 1' }

/** More than the ten attempts after which a program typically gives up. */
const LOSSES_IN_A_ROW = 12
export const LOSSES = ['lost-request', 'lost-reply'] as const

/** One search. `newLosses` chooses the faults of each of its runs. */
interface Search extends SearchOptions {
  readonly newLosses?: () => FaultChooser
}

/** True if a request is to be lost, once `first` has been lost. */
type Pattern = (request: RequestRecord, first: RequestRecord) => boolean

const PATTERNS: readonly Pattern[] = [
  () => true,
  // One step of each attempt. A request that a program retries without a limit, for example to wait
  // for the connection, would absorb adjacent losses. A name may be different in each attempt.
  (request, first) => request.op === first.op && parentIn(request) === parentIn(first),
]

function parentIn({ path = '' }: RequestRecord): string {
  return path.slice(0, path.lastIndexOf('/'))
}

/**
 * Runs in which a program loses many requests or replies in a row, because the search combines at
 * most three faults. The losses begin at each of the program's first `requests` requests.
 */
export function lossesInARow(program: string, requests: number): Search[] {
  return PATTERNS.flatMap((pattern) =>
    LOSSES.flatMap((fault) =>
      numbersFrom(1, requests).map((first) => ({
        ...ONE_RUN,
        timeLimit: 1_000_000,
        newLosses: () => losses(program, first, fault, pattern),
      })),
    ),
  )
}

/** Loses the program's request number `first`, and then the next ones that match the pattern. */
function losses(program: string, first: number, fault: FaultName, pattern: Pattern): FaultChooser {
  const lost: RequestRecord[] = []

  return ({ program: sender, number, record }) => {
    if (sender !== program || number < first || lost.length === LOSSES_IN_A_ROW) return null
    if (!pattern(record, lost[0] ?? record)) return null

    lost.push(record)
    return fault
  }
}

export function numbersFrom(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => first + i)
}

/** One search, or several that run one after the other. */
export type Searches = Search | Search[]

/** One guarantee of an exercise, and what to consider if a program breaks it. */
export interface Guarantee {
  readonly expected: string
  readonly because: string
}

/** A script throws this if the program has broken a guarantee. */
export class Violation extends Error {
  readonly guarantee: Guarantee

  constructor(guarantee: Guarantee, seen: string) {
    super(seen)
    this.guarantee = guarantee
  }
}

/** What a verdict says about a script. */
interface Description {
  /** The guarantee that a program breaks if it throws, or never ends a loop. */
  readonly expected: string
  /** What the script does, apart from the injected faults. */
  readonly story: readonly string[]
}

/** Runs a script with each of the faults. The default is one server, which is quicker. */
export function checkUnderFaults(
  script: (sim: Simulator, onProgress: () => void) => Promise<void>,
  searches: Searches,
  description: Description,
): Checks[string] {
  return async (onProgress) => {
    for (const { newLosses, ...options } of [searches].flat()) {
      const play = (simulation: Simulation) => {
        onProgress()
        clearPrints()

        // Some guarantees are about sessions and watches, which the public interface does not show.
        const sim = simulation as Simulator
        const injector = sim.interceptor as Injector
        if (newLosses !== undefined) injector.chooseFault = newLosses()

        return script(sim, onProgress)
      }

      await withEachFault(play, { servers: 1, runs: 40, ...options }).catch((failure) =>
        explain(failure, description),
      )
    }
  }
}

/** The rule that each uncaught error teaches. */
const ADVICE: Readonly<Record<string, string>> = {
  CONNECTIONLOSS:
    'A session outlives its connections, and the client never repeats a request by itself. ' +
    'Use retryOnConnectionLoss, for reads too: it has no limit on the attempts.',
  NODEEXISTS:
    'An earlier attempt may have succeeded, although the program never saw its reply. ' +
    'Expect this error, and consider which session has created the znode.',
  NONODE:
    'An earlier attempt, or another program, may have deleted the znode already. ' +
    'Expect this error, and consider what is then left to do.',
  BADVERSION:
    'An earlier attempt, or another program, has changed the znode since it was read. ' +
    'Expect this error, and consider how the program can tell which of the two it was.',
}

/** Turns the report of `withEachFault` into a verdict. */
function explain(failure: SearchFailure, { expected, story }: Description): never {
  const { cause, faults, excerpt } = failure
  if (!(cause instanceof Error)) throw cause ?? failure

  const injected = withCounts(faults).map((fault) =>
    fault.replace('(it has no { restart: true })', 'and never returned'),
  )
  if (injected.length === 0)
    injected.push(story.length > 0 ? 'nothing else fails' : 'nothing fails')
  const given = [...story, ...injected, ...excerpt].join('\n')

  if (cause instanceof Violation) {
    const { guarantee, message } = cause
    throw new WrongAnswer(guarantee.expected, message, { given, because: guarantee.because })
  }

  if (cause instanceof EndlessRequests)
    throw new WrongAnswer(expected, cause.message, { given, because: ENDLESS })

  if (isKeeperError(cause)) {
    const because = ADVICE[cause.code]
    throw new WrongAnswer(expected, `it threw ${cause.message}`, {
      given,
      ...(because && { because }),
    })
  }

  // Without a fault, the line of the error says more than the requests do.
  if (faults.length === 0) throw cause
  throw new WrongAnswer(expected, `it threw ${cause.message}${placeOf(cause)}`, { given })
}

/** Each sentence once, with the number of its repetitions. */
function withCounts(sentences: readonly string[]): string[] {
  return [...new Set(sentences)].map((sentence) => {
    const count = sentences.filter((other) => other === sentence).length
    return count === 1 ? sentence : `${sentence} (${count} times)`
  })
}

const READS = [
  'exists',
  'getData',
  'getChildren',
  'multiRead',
  'getEphemerals',
  'getAllChildrenNumber',
] as const
const OTHERS = ['create', 'setData', 'delete', 'multi', 'sync', 'addWatch'] as const

/** Far more than any script needs. Without a limit, an endless loop would take minutes to judge. */
const MOST_REQUESTS = 2000
const ENDLESS =
  'A loop repeats a request whose answer never changes, or asks again without waiting. ' +
  'Do not retry after SESSIONEXPIRED: throw it, and the program restarts with a new session.'

class EndlessRequests extends Error {}

/** One call of a client's method. */
export interface Request {
  readonly method: string
  /** Such as `exists /lock/n-0000000001`. */
  readonly text: string
  readonly isRead: boolean
  readonly setsWatch: boolean
}

/** Reports each request of a client, and fails the run if the requests never end. */
export function observe(
  sim: Simulator,
  zk: ZooKeeper,
  onRequest: (request: Request) => void = () => {},
): ZooKeeper {
  let count = 0

  for (const method of [...READS, ...OTHERS]) {
    const send = zk[method]
    const isRead = READS.some((read) => read === method)

    Reflect.set(zk, method, (...args: [unknown, { watch?: boolean }?]) => {
      const [path, options] = args
      const text = typeof path === 'string' ? `${method} ${path}` : method
      if (++count > MOST_REQUESTS) {
        sim.fail(new EndlessRequests(`it sent over ${MOST_REQUESTS} requests, the last ${text}`))
        return never()
      }

      onRequest({ method, text, isRead, setsWatch: method === 'addWatch' || !!options?.watch })
      return Reflect.apply(send, zk, args)
    })
  }
  return zk
}

/** In simulated ms. It suffices for a pause of 100 ms that doubles after each loss in a row. */
export const LONG_BACKOFF = 500_000

/**
 * False if a program still runs long after the last fault: at least 10 simulated seconds.
 *
 * @param backoff further time, in simulated ms, for a program that pauses between its attempts
 */
export async function allFinish(
  sim: Simulation,
  programs: readonly Promise<unknown>[],
  backoff = 0,
): Promise<boolean> {
  const finished = Promise.all(programs).then(() => true)
  if (backoff > 0) await Promise.race([finished, sim.sleep(backoff)])

  const overdue = sim.recovered().then(() => sim.recovered())
  return Promise.race([finished, overdue.then(() => false)])
}
