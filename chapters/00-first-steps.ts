/**
 * The demo of chapter 00: one write passes through three servers, and a second write follows after
 * the leader has failed. With `--live`, the demo types into two real shells.
 */

import { formatId } from '../src/kernel/index.ts'
import type { Message } from '../src/simulator/index.ts'
import { ask } from './00-first-steps/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

/** The packets to show: those of the client and those that carry a write. Pings are left out. */
const SHOWN = new Set(['create2', 'reply', 'REQUEST', 'PROPOSAL', 'ACK', 'COMMIT'])

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  const demo = new AsyncDemo(seed, { chapter: '00-first-steps' })
  demo.say(
    'aside',
    'introduction',
    'An application (app) is connected to one of three servers. ' +
      'Each line shows one message, which travels from ● to ▶. Times are in seconds.',
  )
  await demo.open()
  demo.ensemble.onObserved = ({ host, fact }) => {
    if (fact.kind === 'flushed')
      demo.think(host, 'flushed', `${host} has ${formatId(fact.zxid)} on its disk.`)
  }
  const app = await demo.client('app', demo.followers)
  await settled(demo)
  demo.say('heading', 'write', 'ONE WRITE, from the application through all servers and back')
  await demo.answer(app.create('/seat-1', { data: 'Ada' }))
  await settled(demo)
  const old = demo.leader
  demo.say('heading', 'failure', 'THE LEADER FAILS, and the other servers carry on')
  demo.ensemble.world.crash(old, 'power')
  demo.say('fault', 'fault', `The leader, ${old}, loses power.`)
  const failedAt = demo.now
  await demo.until(
    'the application is back',
    () => demo.leader !== '' && demo.leader !== old && app.state().connection === 'CONNECTED',
  )
  await settled(demo)
  const silence = ((demo.now - failedAt) / 1000).toFixed(1)
  demo.say(
    'aside',
    'again',
    `${silence} seconds later, ${demo.leader} is the leader, ` +
      'and the application sells the next seat.',
  )
  await demo.answer(app.create('/seat-2', { data: 'Ben' }))
  await settled(demo)
  const { children } = await demo.answer(app.getChildren('/'))
  demo.say(
    'aside',
    'end',
    `The remaining servers have: ${children.filter((name) => name !== 'zookeeper').join(', ')}.`,
  )
  return demo.lines
}

/** Waits until all running servers serve in the same epoch and no write is in flight. */
async function settled(demo: AsyncDemo): Promise<void> {
  const { world, members } = demo.ensemble
  const epochs = () =>
    new Set(members.filter(({ name }) => world.isUp(name)).map(({ serving }) => serving?.epoch))
  await demo.until('all serve', () => epochs().size === 1 && !epochs().has(undefined))
  await demo.wait(50)
}

/** Hides the ACK that accepts a new leader, which chapter 04 explains. */
function shows({ name, text }: Message): boolean {
  return SHOWN.has(name) && !(name === 'ACK' && text.endsWith('00000000'))
}

function renderOptions(): RenderOptions {
  return {
    hosts: ['app', 's1', 's2', 's3'],
    shows,
    notes: new Set(['flushed']),
    omits: new Set(['opening']),
  }
}

/** The diagram shows only the first write. */
function drawing(): RenderOptions {
  return { ...renderOptions(), omits: new Set(['opening', 'failure']) }
}

const options = chapterOptions(
  '00-first-steps',
  'First steps: one write on its way through three servers, ' +
    'and another one after the leader has failed.',
  { live: 'start three real servers and type into two shells' },
  [],
)
if (options.variants.has('live')) await (await import('./00-first-steps/live.ts')).playLive()
else runDemo({ play, renderOptions, drawing, ask }, options)
