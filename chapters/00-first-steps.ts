/**
 * The demo of chapter 00: one write on its way through three servers, and another one after the leader has failed.
 * `npx tsx chapters/00-first-steps.ts --help`; with `--live` it types into two real shells.
 */

import { formatId } from '../src/kernel/index.ts'
import type { Message } from '../src/simulator/index.ts'
import { ask } from './00-first-steps/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

/** The client's packets and those that carry a write; what keeps connections alive is left out. */
const TOLD = new Set(['create2', 'reply', 'REQUEST', 'PROPOSAL', 'ACK', 'COMMIT'])

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  const theatre = new AsyncDemo(seed, { chapter: '00-first-steps' })
  theatre.say(
    'aside',
    'introduction',
    'An application (app) is connected to one of three servers. Each line shows one message, which travels from ● to ▶. Times are in seconds.',
  )
  await theatre.open()
  theatre.ensemble.onObserved = ({ host, fact }) => {
    if (fact.kind === 'flushed')
      theatre.think(host, 'flushed', `${host} has ${formatId(fact.zxid)} on its disk.`)
  }
  const app = await theatre.client('app', theatre.followers)
  await settled(theatre)
  theatre.say('heading', 'write', 'ONE WRITE, from the application through all servers and back')
  await theatre.answer(app.create('/seat-1', { data: 'Ada' }))
  await settled(theatre)
  const old = theatre.leader
  theatre.say('heading', 'failure', 'THE LEADER FAILS, and the other servers carry on')
  theatre.ensemble.world.crash(old, 'power')
  theatre.say('fault', 'fault', `The leader, ${old}, loses power.`)
  const failedAt = theatre.now
  await theatre.until(
    'the application is back',
    () => theatre.leader !== '' && theatre.leader !== old && app.state().connection === 'CONNECTED',
  )
  await settled(theatre)
  const silence = ((theatre.now - failedAt) / 1000).toFixed(1)
  theatre.say(
    'aside',
    'again',
    `${silence} seconds later, ${theatre.leader} is the leader, and the application sells the next seat.`,
  )
  await theatre.answer(app.create('/seat-2', { data: 'Ben' }))
  await settled(theatre)
  const { children } = await theatre.answer(app.getChildren('/'))
  theatre.say(
    'aside',
    'end',
    `The remaining servers have: ${children.filter((name) => name !== 'zookeeper').join(', ')}.`,
  )
  return theatre.lines
}

/** Until all servers that run serve in one epoch, and nothing is on its way. */
async function settled(theatre: AsyncDemo): Promise<void> {
  const { world, members } = theatre.ensemble
  const epochs = () =>
    new Set(members.filter(({ name }) => world.isUp(name)).map(({ serving }) => serving?.epoch))
  await theatre.until('all serve', () => epochs().size === 1 && !epochs().has(undefined))
  await theatre.wait(50)
}

/** The acknowledgement with which a new leader is accepted is a matter for chapter 04. */
function tells({ name, text }: Message): boolean {
  return TOLD.has(name) && !(name === 'ACK' && text.endsWith('00000000'))
}

function telling(): RenderOptions {
  return {
    hosts: ['app', 's1', 's2', 's3'],
    tells,
    notes: new Set(['flushed']),
    omits: new Set(['opening']),
  }
}

/** The first write alone. */
function drawing(): RenderOptions {
  return { ...telling(), omits: new Set(['opening', 'failure']) }
}

const options = chapterOptions(
  '00-first-steps',
  'First steps: one write on its way through three servers, and another one after the leader has failed.',
  { live: 'start three real servers and type into two shells' },
  [],
)
if (options.variants.has('live')) await (await import('./00-first-steps/live.ts')).playLive()
else runDemo({ play, telling, drawing, ask }, options)
