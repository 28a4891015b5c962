/**
 * Lets ordinary Node code run in a simulation. An AsyncLocalStorage says which simulated process
 * the running code belongs to. Code that belongs to none, such as the test runner, notices nothing.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks'
import { webcrypto } from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { clearImmediate, clearTimeout, setImmediate } from 'node:timers'
import { type Context, callSite, placeOf, type Runtime } from '../../simulator/index.ts'
import { replaceGlobals } from './globals.ts'
import { CHILD_PROCESS, NETWORK, refusal, refuseRealIo } from './real-io.ts'
import { Replacements } from './replacements.ts'
import { simulateTimer } from './timers.ts'

/** A context, with the timers and immediates that its run has to clear at its end. */
interface Store {
  readonly context: Context
  readonly runtime: NodeRuntime
  /** True inside a method of `crypto.subtle`. */
  readonly isWebCrypto?: true
}

/** Node's names for the resources of real I/O, and what they mean. */
const REAL_IO: readonly (readonly [RegExp, string])[] = [
  [/^(FSREQ|FSEVENT|STATWATCHER)/, 'the file system (or import())'],
  [/^(TCP|UDP|TLS|HTTP|GETADDRINFO|GETNAMEINFO|QUERY|PIPECONNECT|PIPESERVER|WRITEWRAP)/, NETWORK],
  [/^(PROCESSWRAP|WORKER)$/, CHILD_PROCESS],
]
/** After this many turns of a loop around `setImmediate`, simulated time goes on. */
const MOST_TURNS = 100
/** After this many promises and ticks in one turn of the event loop, a loop counts as endless. */
const MOST_MICROTASKS = 1_000_000
/** A listener for one of these events keeps a process from ending. */
const FATAL_EVENTS = /^(SIG[A-Z\d]+|uncaughtException|unhandledRejection)$/

const storage = new AsyncLocalStorage<Store | undefined>()
const hook = createHook({
  init(_id, type, _trigger, resource) {
    const store = storage.getStore()
    store?.runtime.onResource(store, type, resource)
  },
})
const replacements = new Replacements(() => storage.getStore()?.context, outside)
let users = 0
/** Real I/O that was noticed too late calls back after its run. That code must not get out. */
const lateCallbacks = new FinalizationRegistry<null>(release)

/** Calls `use` with a runtime. The hooks stay for as long as any such call is running. */
export async function withNodeRuntime<T>(use: (runtime: Runtime) => Promise<T>): Promise<T> {
  if (storage.getStore() !== undefined) throw new Error('a simulation cannot run inside another')
  users++

  // The replacements of an earlier call may still be there, but not all of them: between two files,
  // Vitest sets `process.exit` again.
  replacements.restore()
  replaceGlobals(replacements)
  refuseRealIo(replacements)
  markWebCrypto()
  confineListeners()
  syncBuiltinESMExports()
  hook.enable()

  try {
    return await use(new NodeRuntime())
  } finally {
    release()
  }
}

function release(): void {
  if (--users > 0) return
  hook.disable()
  storage.disable()
  replacements.restore()
}

/** Since Node 24, the jobs of `crypto.subtle` look like those of the synchronous functions. */
function markWebCrypto(): void {
  const methods = Object.getPrototypeOf(webcrypto.subtle)
  for (const key of Object.keys(methods)) {
    replacements.replace(methods, key, (_context, _args, original) =>
      storage.run({ ...storage.getStore()!, isWebCrypto: true }, original),
    )
  }
}

/** A program's listeners on `process` must swallow neither Ctrl-C nor the failure of the test. */
function confineListeners(): void {
  replacements.replace(process, 'emit', (_context, [event, name, listener], original) => {
    const isFatal = event === 'newListener' && typeof name === 'string' && FATAL_EVENTS.test(name)
    if (!isFatal) return original()

    storage.getStore()!.runtime.listeners.push([name, listener as () => void])
    // Node begins to catch a real signal at this event. `process.emit` still reaches the listener.
    return name.startsWith('SIG') || original()
  })
}

function outside<T>(code: () => T): T {
  return storage.run(undefined, code)
}

class NodeRuntime implements Runtime {
  /** The listeners that this run has added to `process` for {@link FATAL_EVENTS}. */
  readonly listeners: [event: string, listener: () => void][] = []
  private readonly timers = new Set<NodeJS.Timeout>()
  /** Those that were set since the last turn of the real event loop began. */
  private immediates: NodeJS.Immediate[] = []
  /** Finite only while the simulator waits for the programs, so it never stalls the simulator. */
  private microtasksLeft = Number.POSITIVE_INFINITY

  async settle(): Promise<void> {
    for (let turn = 0; turn === 0 || (this.immediates.length > 0 && turn < MOST_TURNS); turn++) {
      this.immediates = []
      this.microtasksLeft = MOST_MICROTASKS
      await new Promise((resolve) => outside(() => setImmediate(resolve)))
      this.microtasksLeft = Number.POSITIVE_INFINITY
    }
  }

  enter<T>(context: Context, code: () => T): T {
    return storage.run({ context, runtime: this }, code)
  }

  current(): Context | undefined {
    return storage.getStore()?.context
  }

  dataOf(bytes: Uint8Array): Uint8Array {
    return Buffer.from(bytes)
  }

  endRun(): void {
    for (const timer of this.timers) clearTimeout(timer)
    for (const immediate of this.immediates) clearImmediate(immediate)
    for (const [event, listener] of this.listeners.splice(0)) process.off(event, listener)
    this.timers.clear()
  }

  /** Called when simulated code creates anything asynchronous. */
  onResource({ context, isWebCrypto }: Store, type: string, resource: object): void {
    if (type === 'PROMISE' || type === 'TickObject') {
      if (--this.microtasksLeft === 0) context.fail(endlessLoop(context))
      if (this.microtasksLeft <= 0) stall(resource)
      return
    }

    if (type === 'Timeout') {
      this.timers.add(resource as NodeJS.Timeout)
      return simulateTimer(resource as NodeJS.Timeout, context)
    }
    if (type === 'Immediate') {
      this.immediates.push(resource as NodeJS.Immediate)
      return
    }

    const refuse = (what: string, site?: Error) => {
      users++
      lateCallbacks.register(resource, null)
      context.fail(refusal(context, what, site))
    }
    const [, what] = REAL_IO.find(([pattern]) => pattern.test(type)) ?? []
    if (what !== undefined) return refuse(what)

    if (!/^ZLIB$|REQUEST$/.test(type)) return
    // The synchronous functions of zlib and crypto have the same resources, but no callback.
    const site = callSite()
    queueMicrotask(() => {
      if (isWebCrypto || Reflect.get(resource, 'ondone') || Reflect.get(resource, 'cb'))
        refuse('an asynchronous function of crypto or zlib', site)
    })
  }
}

function endlessLoop({ name }: Context): Error {
  return new Error(
    `${name} loops for ever${placeOf(callSite())}: it has made a million promises or ticks ` +
      'without waiting for a reply or a timer. Does it retry on a client whose session has ended? ' +
      'If the loop is only long, let it await a timer now and then.',
  )
}

/**
 * Makes sure that a new promise or tick never calls back. Nothing else can end a loop of
 * microtasks. `await` calls the `then` of a promise whose constructor is not Promise.
 */
function stall(resource: object): void {
  const nothing = () => resource
  for (const key of ['constructor', 'then', 'callback']) Reflect.set(resource, key, nothing)
}
