// The watchdog's thread. It is JavaScript, so that it starts at once and loads no swapped file.
import { writeSync } from 'node:fs'
import { workerData } from 'node:worker_threads'

const { beats, allowance } = workerData
const POLL_INTERVAL = 500
let last = -1n
let since = 0

setInterval(() => {
  const { user, system } = process.cpuUsage()
  const worked = (user + system) / 1000
  const [count, seed] = beats
  if (count !== last) {
    last = count
    since = worked
  } else if (worked - since > allowance) {
    // console.log would go through the main thread, which is stuck.
    writeSync(
      2,
      `\n✗ the world of seed ${seed} does not come to an end: ` +
        `stopped after ${Math.round(allowance / 1000)} s of work. ` +
        'Look for an endless loop, or for servers that keep disturbing each other.\n',
    )
    process.kill(process.pid, 'SIGTERM')
  }
}, POLL_INTERVAL)
