/**
 * A client that the user of the lab controls. It sends one request at a time and reports each
 * result. It acquires a lock with the same steps and the same rule as `src/recipes`.
 */
import { fromUtf8, utf8 } from '../../kernel/index.ts'
import { exclusive, lineOf } from '../../recipes/index.ts'
import { CreateMode, KeeperErrorCode } from '../../wire/index.ts'
import type { ClientRequest } from '../specification/requests.ts'
import type { History, Operation } from '../workload/history.ts'
import type { Workload } from '../workload/scripted-client.ts'

/** A queued request, and the callback for its result. */
interface PendingRequest {
  readonly request: ClientRequest
  readonly onEnd: (operation: Operation) => void
}

/** An attempt to acquire a lock. */
interface LockAttempt {
  /** The client's own znode; null until it is created. */
  mine: string | null
  /** The read that watches the predecessor; null if the client is not waiting. */
  watching: Operation | null
  holds: boolean
}

export class ManualClient implements Workload {
  private readonly name: string
  private readonly history: History
  private readonly say: (text: string) => void
  private readonly pending: PendingRequest[] = []
  private readonly waiting = new Map<Operation['request'], PendingRequest['onEnd']>()
  private readonly locks = new Map<string, LockAttempt>()

  /** @param say receives a sentence for each result */
  constructor(name: string, history: History, say: (text: string) => void) {
    this.name = name
    this.history = history
    this.say = say
  }

  /** Adds a request to what the client has to do. */
  enqueue(request: ClientRequest): void {
    this.pending.push({
      request,
      onEnd: (operation) => this.say(formatOutcome(request, operation)),
    })
  }

  /** Queues for the lock at this path, and creates the path if it is missing. */
  lock(path: string): void {
    if (this.locks.has(path)) return this.say(`already stands in line at ${path}`)
    const attempt: LockAttempt = { mine: null, watching: null, holds: false }
    this.locks.set(path, attempt)
    this.come(path, attempt)
  }

  /** Releases the lock, or stops waiting for it. */
  unlock(path: string): void {
    const attempt = this.locks.get(path)
    this.locks.delete(path)
    if (attempt === undefined || attempt.mine === null)
      return this.say(`does not stand in line at ${path}`)
    const { mine, holds } = attempt
    this.ask({ kind: 'delete', path: mine, version: -1 }, () =>
      this.say(holds ? `has given back the lock ${path}` : `has left the line at ${path}`),
    )
  }

  next(): { request: ClientRequest; after: number } | null {
    for (const [path, attempt] of this.locks) if (this.hasFired(attempt)) this.look(path, attempt)
    const next = this.pending.shift()
    if (next === undefined) return null
    this.waiting.set(next.request, next.onEnd)
    return { request: next.request, after: 0 }
  }

  ended(operation: Operation): void {
    const onEnd = this.waiting.get(operation.request)
    this.waiting.delete(operation.request)
    onEnd?.(operation)
  }

  private ask(request: ClientRequest, onEnd: PendingRequest['onEnd']): void {
    this.pending.push({ request, onEnd })
  }

  /** Whether the watch on the predecessor has fired. */
  private hasFired(attempt: LockAttempt): boolean {
    const { watching } = attempt
    if (
      watching === null ||
      !this.history.watches.some(({ read, event }) => read === watching && event !== null)
    ) {
      return false
    }
    attempt.watching = null
    return true
  }

  private come(path: string, attempt: LockAttempt): void {
    this.ask({ kind: 'create', path, data: utf8(''), mode: CreateMode.PERSISTENT }, () =>
      this.createLockNode(path, attempt),
    )
  }

  /**
   * The znode has the client's name, so that the client finds it again when the answer was lost.
   */
  private createLockNode(path: string, attempt: LockAttempt): void {
    const request = {
      kind: 'create',
      path: `${path}/${this.name}-lock-`,
      data: utf8(''),
      mode: CreateMode.EPHEMERAL_SEQUENTIAL,
    } as const
    this.ask(request, () => this.look(path, attempt))
  }

  private look(path: string, attempt: LockAttempt): void {
    if (this.locks.get(path) !== attempt) return
    this.ask({ kind: 'getChildren2', path }, ({ outcome, answer }) => {
      if (outcome === 'unknown') return this.look(path, attempt)
      if (outcome === 'failed') return this.come(path, attempt)
      const line = lineOf(answer.children ?? [])
      const place = line.findIndex(({ name }) => name.startsWith(`${this.name}-lock-`))
      const me = line[place]
      if (me === undefined) return this.createLockNode(path, attempt)
      attempt.mine = `${path}/${me.name}`
      const before = exclusive(line.slice(0, place), me)
      if (before !== undefined) return this.wait(path, attempt, before.name)
      attempt.holds = true
      this.say(`has the lock ${path}: no number is lower than that of ${me.name}`)
    })
  }

  private wait(path: string, attempt: LockAttempt, before: string): void {
    this.ask({ kind: 'exists', path: `${path}/${before}`, watch: true }, (operation) => {
      if (operation.outcome !== 'ok') return this.look(path, attempt)
      attempt.watching = operation
      this.say(`waits for the lock ${path}, and watches ${before}, which is just before it in line`)
    })
  }
}

function formatOutcome(request: ClientRequest, { outcome, answer, error }: Operation): string {
  if (request.kind === 'closeSession') {
    return outcome === 'ok'
      ? 'has closed its session'
      : 'does not know whether its session is closed'
  }

  const path = answer.path ?? request.path
  const isRead =
    request.kind === 'exists' ||
    request.kind === 'getData' ||
    request.kind === 'getChildren2' ||
    request.kind === 'sync'
  if (outcome === 'unknown') {
    return (
      'lost its connection before the answer ' +
      `came${isRead ? '' : `: ${path} may be written or not`}`
    )
  }
  if (outcome !== 'ok') {
    return (
      'is refused: ' +
      `${Object.entries(KeeperErrorCode).find(([, code]) => code === error)?.[0] ?? error} for ` +
      `${path}`
    )
  }

  switch (request.kind) {
    case 'create':
      return `is told that ${path} is created`
    case 'setData':
      return `is told that ${path} is changed`
    case 'delete':
      return `is told that ${path} is deleted`
    case 'getData':
      return `reads ${path}: ‘${fromUtf8(answer.data ?? new Uint8Array(0))}’`
    case 'getChildren2':
      return `reads the children of ${path}: ${answer.children?.join(', ') || 'none'}`
    case 'sync':
      return 'has the reply to its sync'
    case 'exists':
      return `watches ${path}`
  }
}
