/** A scene stands above its chapter, so a reader must be able to follow it alone. */
import { expect, it } from 'vitest'
import { sceneOf } from './scene.ts'

it.each([
  ['00-first-steps', /leads/, /majority/],
  ['01-quorums', /quorum: more than half/, /in common, so/],
  ['02-paxos', /is chosen when/, /may be chosen already/],
  ['03-election', /votes for itself/, /changed its vote/],
  ['04-zab', /Ben’s sale of \S+ is on/, /cannot know whether Ben’s sale was confirmed/],
  ['05-znodes', /sequential/, /counts every child/],
  ['06-sessions', /ephemeral.*timer/, /leader closed the session/],
  ['07-watches', /sets a watch, which/, /used it up/],
  ['08-storage', /a sync makes/, /commits its whole log/],
  ['09-recipes', /tickets.*gate refuses/, /has seen the higher/],
  ['10-ensemble', /connected to the follower/, /had the app’s connection/],
  ['11-operations', /Data centre A has/, /needs 3 of the 4 votes/],
  ['12-in-the-wild', /the breadcrumb, names/, /might write again/],
  ['13-claims', /A claim/, /only the reply was lost/],
  ['14-guarantees', /board uses/, /its own memory/],
  ['15-testing', /same tree/, /rebuilds the tree from the log/],
  ['16-raft', /calls an epoch a term/, /could still win, and overwrite/],
  ['17-scale', /round trip to the leader/, /To get a quorum/],
])('%s introduces its question, and gives the reason for its answer', async (name, before, why) => {
  const { steps } = await sceneOf((await import(`../../chapters/${name}.ts`)).default)
  const at = steps.findIndex(({ answer }) => answer !== undefined)
  const texts = steps.map(({ text }) => text)
  expect(texts.slice(0, at).join(' ')).toMatch(before)
  expect(texts[at]).toMatch(why)
})
