import type { RightSolution, WrongSolution } from '../support/exercise.ts'
import { exercise } from './exercise.ts'

const NO_FAULTS = 'without faults, the master shares the jobs among the workers'

// biome-ignore lint/suspicious/noTemplateCurlyInString: it is a line of the reference
const TAKE_BACK = 'await move(zk, `/assigned/${name}/${job}`, `/jobs/${job}`)'

/** A worker that retries each request by itself, and finishes a job with these statements. */
const workerWith = (finish: string) => `
const again = <T>(send: () => Promise<T>) => retryOnConnectionLoss(zk, send)
await again(() => register(zk, '/workers/' + name))
for (;;) {
  const read = () => zk.getChildren('/assigned/' + name, { watch: true })
  const { children, watch } = await again(read)
  for (const job of children) {
    const data = await perform(job)
    ${finish}
    await again(() => zk.delete('/assigned/' + name + '/' + job)).catch(ignore('NONODE'))
  }
  await watch
}`

export const wrong: readonly WrongSolution[] = [
  {
    name: 'does-nothing',
    tempts: 'A program that records no result never records one twice.',
    caughtBy: NO_FAULTS,
    bodies: { master: '', worker: '' },
  },
  {
    name: 'invents-results',
    tempts: 'The checks might only count the results.',
    caughtBy: NO_FAULTS,
    edits: [['await perform(job)', 'job']],
  },
  {
    name: 'retries-a-sequential-create',
    tempts: 'CONNECTIONLOSS looks like a failure. But the request may have succeeded.',
    caughtBy: 'a reply may be lost',
    bodies: {
      worker: workerWith(
        "await again(() => zk.create('/results/' + job, { data, mode: 'PERSISTENT_SEQUENTIAL' }))",
      ),
    },
  },
  {
    name: 'moves-in-two-steps',
    tempts: 'The second request follows the first within milliseconds.',
    caughtBy: 'a program may crash and restart',
    bodies: { move: exercise.draft.move },
  },
  {
    name: 'adopts-the-old-znode',
    tempts: 'After a lost reply, NODEEXISTS means success. After a restart, it does not.',
    caughtBy: 'a program may crash and restart',
    bodies: { register: `${exercise.draft.register}.catch(ignore('NODEEXISTS'))` },
  },
  {
    name: 'never-takes-jobs-back',
    tempts: 'A worker that restarts finds its jobs again.',
    caughtBy: 'a worker may crash and never return',
    edits: [['if (workers.children.includes(name)) continue', 'continue']],
  },
  {
    name: 'takes-back-once-from-each-worker',
    tempts: 'A dead worker gets no more jobs. But it can return, and crash again.',
    caughtBy: 'a worker may crash a second time',
    edits: [
      ['let turn = 0', 'let turn = 0\nconst emptied = new Set<string>()'],
      ['workers.children.includes(name)', 'workers.children.includes(name) || emptied.has(name)'],
      [TAKE_BACK, `${TAKE_BACK}.then(() => emptied.add(name))`],
    ],
  },
  {
    name: 'counts-the-workers',
    tempts: 'A crash makes the list shorter. But one event can stand for several changes.',
    caughtBy: 'one worker may replace another',
    edits: [
      ['let turn = 0', 'let turn = 0\nlet count = Infinity'],
      ['.includes(name)', '.includes(name) || workers.children.length >= count'],
      ['const jobs =', 'count = workers.children.length\nconst jobs ='],
    ],
  },
  {
    name: 'swallows-the-expiry',
    tempts: 'Retrying after every error seems safest. But an expired client never works again.',
    caughtBy: 'a session may expire',
    edits: [
      [
        '}\n  for (;;) await retryOnConnectionLoss(zk, round)',
        '}\n  for (;;) await round().catch(() => new Promise((go) => setTimeout(go, 500)))',
      ],
    ],
  },
  {
    name: 'takes-back-in-two-steps',
    tempts:
      'The worker is dead, so no other program touches its jobs. But the master can fail too.',
    caughtBy: 'each fault may hit the recovery from a dead worker',
    edits: [
      [
        TAKE_BACK,
        "await zk.delete('/assigned/' + name + '/' + job).then(" +
          "() => zk.create('/jobs/' + job), ignore('NONODE'))",
      ],
    ],
  },
  {
    name: 'looks-and-then-watches',
    tempts:
      'The znode was there a moment ago. But a watch on a missing znode waits for its creation.',
    caughtBy: 'each fault may hit a worker that finds its old znode',
    bodies: {
      register: `
for (;;) {
  await zk.create(path, { mode: 'EPHEMERAL' }).catch(ignore('NODEEXISTS'))
  const { stat } = await zk.exists(path)
  if (stat?.ephemeralOwner === zk.state().sessionId) return
  if (stat) await (await zk.exists(path, { watch: true })).watch
}`,
    },
  },
  {
    name: 'looks-for-a-result-first',
    tempts: 'That makes the create safe to repeat. But a second worker can have the same job.',
    caughtBy: 'a worker may return while the master takes its job back',
    bodies: {
      worker: workerWith(`await again(async () => {
      const results = (await zk.getChildren('/results')).children
      if (results.some((result) => result.startsWith(job + '-'))) return
      await zk.create('/results/' + job + '-', { data, mode: 'PERSISTENT_SEQUENTIAL' })
    })`),
    },
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'no-transactions',
    how: 'Name each result after its job, so that a second create fails. Create before you delete.',
    bodies: {
      worker: workerWith(
        "await again(() => zk.create('/results/' + job, { data })).catch(ignore('NODEEXISTS'))",
      ),
      move: `
await zk.create(to).catch(ignore('NODEEXISTS'))
await zk.delete(from).catch(ignore('NONODE'))`,
    },
  },
  {
    name: 'replaces-the-old-znode',
    how: 'Delete the znode of the previous session instead of waiting, if names are never shared.',
    bodies: {
      register: `await zk.delete(path).catch(ignore('NONODE'))\n${exercise.draft.register}`,
    },
  },
  {
    name: 'keeps-the-job-until-it-is-done',
    how: 'Leave each job in /jobs until it has a result. Then the master only deletes assignments.',
    bodies: {
      master: `
let turn = 0
const round = async () => {
  const workers = await zk.getChildren('/workers', { watch: true })
  const jobs = await zk.getChildren('/jobs', { watch: true })
  const waiting = new Set(jobs.children)
  for (const name of (await zk.getChildren('/assigned')).children) {
    for (const job of (await zk.getChildren('/assigned/' + name)).children) {
      if (workers.children.includes(name)) waiting.delete(job)
      else await zk.delete('/assigned/' + name + '/' + job).catch(ignore('NONODE'))
    }
  }
  for (const job of waiting) {
    const name = workers.children[turn++ % workers.children.length]
    if (name !== undefined) await zk.create('/assigned/' + name + '/' + job)
  }
  await Promise.race([workers.watch, jobs.watch])
}
for (;;) await retryOnConnectionLoss(zk, round)`,
      worker: workerWith(`const finish = () =>
      zk.transaction().delete('/jobs/' + job).create('/results/' + job, { data }).commit()
    await again(finish).catch(ignore('NONODE'))`),
    },
  },
]

export const equivalent = {
  '0 → 1': 'It does not matter which worker gets the first job.',
  'name !== undefined → true': 'There is no /assigned/undefined, so the move changes nothing.',
}
