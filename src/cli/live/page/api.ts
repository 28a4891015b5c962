/** The page's requests to the program that serves it. */
import { useEffect, useState } from 'preact/hooks'
import type {
  Action,
  FolderUpdate,
  ServerState,
  SessionUpdate,
  Update,
  View,
  ZnodeUpdate,
} from '../protocol.ts'

/** How often the servers are asked, and how soon a failed request is repeated, in ms. */
const POLL_INTERVAL = 1000

export interface Outcome {
  readonly ok: boolean
  readonly message: string
}

/** Carries out an action and shows its outcome on the page. */
export type Act = (action: Action) => Promise<Outcome>

export async function send(action: Action): Promise<Outcome> {
  try {
    const response = await fetch('action', { method: 'POST', body: JSON.stringify(action) })
    const { said, error } = (await response.json()) as { said?: string; error?: string }
    return { ok: response.ok, message: said ?? error ?? '' }
  } catch {
    return { ok: false, message: 'The program that serves this page does not answer.' }
  }
}

/** The latest updates for a view. */
export interface Live {
  readonly session?: SessionUpdate
  readonly znode?: ZnodeUpdate
  readonly folders: ReadonlyMap<string, FolderUpdate>
  /** True while the program that serves the page cannot be reached. */
  readonly isOffline: boolean
}

export function useLive(view: View): Live {
  const [live, setLive] = useState<Live>({ folders: new Map(), isOffline: false })
  const body = JSON.stringify(view)
  useRepeated(body, async (signal) => {
    try {
      for await (const update of streamUpdates(body, signal)) setLive((old) => apply(old, update))
    } finally {
      if (!signal.aborted) setLive((old) => ({ ...old, isOffline: true }))
    }
  })
  return live
}

function apply(live: Live, update: Update): Live {
  if (update.kind === 'session') return { ...live, session: update, isOffline: false }
  if (update.kind === 'znode') return { ...live, znode: update }
  return { ...live, folders: new Map(live.folders).set(update.path, update) }
}

async function* streamUpdates(body: string, signal: AbortSignal): AsyncGenerator<Update> {
  const response = await fetch('updates', { method: 'POST', body, signal })
  if (!response.ok || response.body === null) return
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader()
  let rest = ''
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const lines = (rest + chunk.value).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (!signal.aborted) yield JSON.parse(line) as Update
  }
}

export interface MeasuredServer extends ServerState {
  /** Received packets per second. */
  readonly rate: number
  readonly at: number
}

export function useServers(): readonly MeasuredServer[] {
  const [servers, setServers] = useState<readonly MeasuredServer[]>([])
  useRepeated('servers', async (signal) => {
    const states = (await (await fetch('servers', { signal })).json()) as ServerState[]
    const at = performance.now()
    setServers((before) =>
      states.map((server, i) => {
        const last = before[i]
        const isComparable = last !== undefined && last.zxid !== null
        const rate = isComparable ? ((server.received - last.received) * 1000) / (at - last.at) : 0
        return { ...server, at, rate: Math.max(0, Math.round(rate)) }
      }),
    )
  })
  return servers
}

/**
 * Runs a task again and again, and restarts it when `key` changes. A hidden tab pauses, because a
 * browser allows only six connections to one server.
 */
function useRepeated(key: string, task: (signal: AbortSignal) => Promise<void>): void {
  const [isHidden, setHidden] = useState(document.hidden)
  useEffect(() => {
    const onChange = () => setHidden(document.hidden)
    document.addEventListener('visibilitychange', onChange)
    return () => document.removeEventListener('visibilitychange', onChange)
  }, [])
  useEffect(() => {
    const stop = new AbortController()
    const repeat = async () => {
      while (!stop.signal.aborted) {
        await task(stop.signal).catch(() => undefined)
        await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL))
      }
    }
    if (!isHidden) void repeat()
    return () => stop.abort()
  }, [key, isHidden])
}
