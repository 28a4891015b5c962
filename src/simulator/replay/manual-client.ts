/**
 * A client that somebody guides by hand. It does one thing after the other, says what comes of each, and knows how to take a lock:
 * the steps are those of `src/recipes`, and so is the rule that decides whom to wait for.
 */
import { fromUtf8, utf8 } from '../../kernel/index.ts'
import { exclusive, lineOf } from '../../recipes/index.ts'
import { CreateMode, KeeperErrorCode } from '../../wire/index.ts'
import type { ClientRequest, History, Operation } from '../workload/history.ts'
import type { Workload } from '../workload/scripted-client.ts'

/** What has to be done, and who wants to know how it ended. */
interface PendingRequest {
  readonly request: ClientRequest
  readonly onEnd: (operation: Operation) => void
}

/** A place in the line before a lock. */
interface Wish {
  /** The znode of its own; null: it has none yet. */
  mine: string | null
  /** The read that watches the one before it; null: it waits for nobody. */
  watching: Operation | null
  holds: boolean
}

export class ManualClient implements Workload {
  private readonly name: string
  private readonly history: History
  private readonly say: (text: string) => void
  private readonly errands: PendingRequest[] = []
  private readonly waiting = new Map<ClientRequest, PendingRequest['onEnd']>()
  private readonly locks = new Map<string, Wish>()

  /** @param say hears what the client has learned, sentence by sentence */
  constructor(name: string, history: History, say: (text: string) => void) {
    this.name = name
    this.history = history
    this.say = say
  }

  /** Adds a request to what the client has to do. */
  tell(request: ClientRequest): void {
    this.errands.push({ request, onEnd: (operation) => this.say(tellEnd(operation)) })
  }

  /** Stands in line for the lock of this path, which is made when it is missing. */
  lock(path: string): void {
    if (this.locks.has(path)) return this.say(`already stands in line at ${path}`)
    const wish: Wish = { mine: null, watching: null, holds: false }
    this.locks.set(path, wish)
    this.come(path, wish)
  }

  /** Gives the lock back, or leaves the line. */
  unlock(path: string): void {
    const wish = this.locks.get(path)
    this.locks.delete(path)
    if (wish === undefined || wish.mine === null)
      return this.say(`does not stand in line at ${path}`)
    const { mine, holds } = wish
    this.ask({ kind: 'delete', path: mine, version: -1 }, () =>
      this.say(holds ? `has given back the lock ${path}` : `has left the line at ${path}`),
    )
  }

  next(): { request: ClientRequest; after: number } | null {
    for (const [path, wish] of this.locks) if (this.isTold(wish)) this.look(path, wish)
    const errand = this.errands.shift()
    if (errand === undefined) return null
    this.waiting.set(errand.request, errand.onEnd)
    return { request: errand.request, after: 0 }
  }

  ended(operation: Operation): void {
    const onEnd = this.waiting.get(operation.request)
    this.waiting.delete(operation.request)
    onEnd?.(operation)
  }

  private ask(request: ClientRequest, onEnd: PendingRequest['onEnd']): void {
    this.errands.push({ request, onEnd })
  }

  /** Whether the one that this client waits for has gone. */
  private isTold(wish: Wish): boolean {
    const { watching } = wish
    if (
      watching === null ||
      !this.history.watches.some(({ read, event }) => read === watching && event !== null)
    )
      return false
    wish.watching = null
    return true
  }

  private come(path: string, wish: Wish): void {
    this.ask({ kind: 'create', path, data: utf8(''), mode: CreateMode.PERSISTENT }, () =>
      this.stand(path, wish),
    )
  }

  /** The znode has the client's name, so that the client finds it again when the answer was lost. */
  private stand(path: string, wish: Wish): void {
    const request = {
      kind: 'create',
      path: `${path}/${this.name}-lock-`,
      data: utf8(''),
      mode: CreateMode.EPHEMERAL_SEQUENTIAL,
    } as const
    this.ask(request, () => this.look(path, wish))
  }

  private look(path: string, wish: Wish): void {
    if (this.locks.get(path) !== wish) return
    this.ask({ kind: 'getChildren2', path }, ({ outcome, answer }) => {
      if (outcome === 'unknown') return this.look(path, wish)
      if (outcome === 'failed') return this.come(path, wish)
      const line = lineOf(answer.children ?? [])
      const place = line.findIndex(({ name }) => name.startsWith(`${this.name}-lock-`))
      const me = line[place]
      if (me === undefined) return this.stand(path, wish)
      wish.mine = `${path}/${me.name}`
      const before = exclusive(line.slice(0, place), me)
      if (before !== undefined) return this.wait(path, wish, before.name)
      wish.holds = true
      this.say(`has the lock ${path}: no number is lower than that of ${me.name}`)
    })
  }

  private wait(path: string, wish: Wish, before: string): void {
    this.ask({ kind: 'exists', path: `${path}/${before}`, watch: true }, (operation) => {
      if (operation.outcome !== 'ok') return this.look(path, wish)
      wish.watching = operation
      this.say(`waits for the lock ${path}, and watches ${before}, which is just before it in line`)
    })
  }
}

function tellEnd({ request, outcome, answer, error }: Operation): string {
  if (request.kind === 'closeSession')
    return outcome === 'ok'
      ? 'has closed its session'
      : 'does not know whether its session is closed'
  const path = answer.path ?? request.path
  const isRead =
    request.kind === 'exists' ||
    request.kind === 'getData' ||
    request.kind === 'getChildren2' ||
    request.kind === 'sync'
  if (outcome === 'unknown')
    return `lost its connection before the answer came${isRead ? '' : `: ${path} may be written or not`}`
  if (outcome !== 'ok')
    return `is refused: ${Object.entries(KeeperErrorCode).find(([, code]) => code === error)?.[0] ?? error} for ${path}`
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
      return 'is now served by a server that knows the latest writes'
    case 'exists':
      return `watches ${path}`
  }
}
