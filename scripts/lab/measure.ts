/**
 * `npm run lab -- measure`: how fast the page is in the system's Chromium. The figures depend on
 * the machine and its load, so nothing is asserted.
 */
import { LabInBrowser } from './browser.ts'

/** Five servers, eight clients, and a write every 5 ms for a second. */
const CLIENTS = ['Ada', 'Ben', 'Cleo', 'Dan', 'Eve', 'Finn', 'Gil', 'Hana']
const WRITES = Array.from(
  { length: 200 },
  (_, i) => `${1500 + 5 * i} create ${CLIENTS[i % CLIENTS.length]} /load-${i} x`,
)
const LOAD = [
  'play=ensemble&servers=5&at=1500',
  ...WRITES.map((line) => `do=${encodeURIComponent(line)}`),
].join('&')
const MINUTE = 'play=ensemble&servers=5&at=60000'

/** A metric, its target, and its samples. */
interface Figure {
  readonly what: string
  readonly target: string
  readonly unit: string
  readonly found: readonly number[]
}

/** Returns one line per metric. */
export async function measure(times = 5): Promise<string[]> {
  const lab = await LabInBrowser.open()
  try {
    const figures = [
      await firstPicture(lab, times),
      ...(await frames(lab, times)),
      ...(await steppingBack(lab, times)),
    ]
    return figures.map(({ what, target, unit, found }) => {
      const sorted = found.toSorted((a, b) => a - b)
      const [least, median, most] = [sorted[0], sorted[sorted.length >> 1], sorted.at(-1)].map(
        (one) => Math.round(one ?? 0),
      )
      return (
        `${what.padEnd(58)} ${String(median).padStart(5)} ${unit} (${least} to ${most}; ` +
        `target: ${target})`
      )
    })
  } finally {
    await lab.close()
  }
}

/** The time until the servers are drawn, with a cold cache. */
async function firstPicture(lab: LabInBrowser, times: number): Promise<Figure> {
  const found: number[] = []
  for (let time = 0; time < times; time++) {
    const context = await lab.browser.newContext({ viewport: { width: 1280, height: 860 } })
    const page = await context.newPage()
    await page.goto(lab.server.address, { waitUntil: 'commit' })
    await page.waitForSelector('.server.serving', { timeout: 60_000 })
    found.push(await page.evaluate(() => performance.now()))
    await context.close()
  }
  return { what: 'First picture', target: 'at most 2000', unit: 'ms', found }
}

/** Frames that the browser draws while the busiest second is played. */
async function frames(lab: LabInBrowser, times: number): Promise<Figure[]> {
  const page = await lab.page(LOAD)
  const session = await page.context().newCDPSession(page)
  // Processor time, which does not depend on what else the machine does.
  await session.send('Performance.enable', { timeDomain: 'threadTicks' })
  const worked = async () =>
    (await session.send('Performance.getMetrics')).metrics.find(
      ({ name }) => name === 'TaskDuration',
    )?.value ?? 0

  const found: number[] = []
  const work: number[] = []
  for (let time = 0; time < times; time++) {
    await page.getByRole('button', { name: 'Play', exact: true }).click()
    const before = await worked()
    const rate = await page.evaluate<number>(COUNT_FRAMES)
    found.push(rate)
    work.push((1000 * ((await worked()) - before)) / (3 * rate))
    await page.getByRole('button', { name: 'Pause', exact: true }).click()
  }
  await page.close()

  return [
    {
      what: 'Frames a second, five servers under load',
      target: 'at least 50',
      unit: '  ',
      found,
    },
    {
      what: 'Processor time of the page for one frame',
      target: 'at most 20',
      unit: 'ms',
      found: work,
    },
  ]
}

async function steppingBack(lab: LabInBrowser, times: number): Promise<Figure[]> {
  const page = await lab.page(MINUTE)
  const back: number[] = []
  for (let time = 0; time < times; time++) back.push(await page.evaluate<number>(STEP_BACK))

  // After an action the whole run is played again from its seed, 65 virtual seconds of it.
  const begun = performance.now()
  await page.getByRole('button', { name: 'Kill the leader' }).click()
  await page.getByRole('button', { name: 'Undo: kill leader' }).waitFor()
  const action = performance.now() - begun
  await page.close()

  return [
    {
      what: 'One event back, at the end of 60 virtual seconds',
      target: 'at most 300',
      unit: 'ms',
      found: back,
    },
    {
      what: 'A leader killed there, until its end is on the stage',
      target: 'no limit',
      unit: 'ms',
      found: [action],
    },
  ]
}

/**
 * Runs in the page and counts frames for three seconds. It is a string because tsx adds helpers to
 * functions that the page lacks.
 */
const COUNT_FRAMES = `new Promise((resolve) => {
  const begun = performance.now()
  let count = 0
  requestAnimationFrame(function frame(now) {
    count++
    if (now - begun < 3000) requestAnimationFrame(frame)
    else resolve((1000 * count) / (now - begun))
  })
})`

/** Runs in the page: the time from the click until the next frame is drawn. */
const STEP_BACK = `new Promise((resolve) => {
  const begun = performance.now()
  document.querySelector('[aria-label="One event back"]').click()
  requestAnimationFrame(() => requestAnimationFrame(() => resolve(performance.now() - begun)))
})`
