/** The memory that this process may use for its objects. */
import v8 from 'node:v8'

/** The bytes in use, and the limit at which the process would crash. */
export function heap(): { readonly used: number; readonly limit: number } {
  const { used_heap_size: used, heap_size_limit: total } = v8.getHeapStatistics()
  // V8's figure includes the young generation, which holds no lasting data and may be the larger
  // part.
  return { used, limit: Math.min(total, explicitHeapLimit() ?? total) }
}

/** `--max-old-space-size` in bytes, if this process was started with it. */
export function explicitHeapLimit(): number | null {
  const flags = `${process.env['NODE_OPTIONS'] ?? ''} ${process.execArgv.join(' ')}`
  const megabytes = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]
  return Number(megabytes) * 2 ** 20 || null
}

/** A heap below this size counts as small, in bytes. */
const SMALL_HEAP = 128 << 20
/** How often the size is checked, in ms. */
const CHECK_INTERVAL = 1000

/**
 * Lets a small heap grow to four times its size between two full garbage collections. V8 allows
 * that much only if it finds collections slow. Otherwise it allows a few megabytes, and it counts
 * the bytes of requests and replies against them. So a busy server with a small tree would pause
 * several times a second. V8's own rule applies again once the heap is large. Only for a process
 * that is a server and nothing else, since the setting holds for the whole process.
 */
export function collectSmallHeapRarely(): void {
  let wasSmall = false
  const check = () => {
    const isSmall = heap().used < SMALL_HEAP
    if (isSmall !== wasSmall) v8.setFlagsFromString(`--heap-growing-percent=${isSmall ? 300 : 0}`)
    wasSmall = isSmall
  }
  setInterval(check, CHECK_INTERVAL).unref()
}

/**
 * Makes every object begin in the young generation. If most objects from one line of code survive a
 * collection, V8 normally creates all later ones as old objects ("pretenuring"). One burst of
 * requests can cause that for a line that every request passes. From then on, only a full
 * collection frees those requests, and a server with a large tree needs one every second. This too
 * holds for the whole process.
 */
export function keepNewObjectsYoung(): void {
  v8.setFlagsFromString('--no-allocation-site-pretenuring')
}
