/**
 * The callbacks of one AbortSignal. Node warns of a leak when a signal has more than ten listeners,
 * but a program may pass one signal to a thousand calls. So each signal gets a single listener,
 * which calls them all.
 */
class AbortListeners extends Set<() => void> {
  /** An event listener may be an object with this method. */
  handleEvent(): void {
    for (const stop of this) stop()
    this.clear()
  }
}

const listenersBySignal = new WeakMap<AbortSignal, AbortListeners>()

/**
 * Calls `stop` when the signal is aborted, unless it is aborted already. Returns a function that
 * unsubscribes.
 */
export function onAbort(signal: AbortSignal | undefined, stop: () => void): () => void {
  if (signal === undefined || signal.aborted) return () => undefined
  const listeners = listenersBySignal.get(signal) ?? new AbortListeners()
  if (listeners.size === 0) signal.addEventListener('abort', listeners, { once: true })
  listenersBySignal.set(signal, listeners)
  listeners.add(stop)
  return () => {
    if (listeners.delete(stop) && listeners.size === 0)
      signal.removeEventListener('abort', listeners)
  }
}
