/** Comparing transcripts must not depend on when zkCli.sh switches between its threads. */
import { expect, it } from 'vitest'
import { eventsLast, withoutEvents } from '../support/zk-cli.ts'

const event = (state: string) => [
  '\nWATCHER::\n',
  `\nWatchedEvent state:${state} type:None path:null\n`,
]

/** Every order in which two threads can print their parts. */
function interleavings(a: readonly string[], b: readonly string[]): string[][] {
  if (a.length === 0 || b.length === 0) return [[...a, ...b]]
  const firstOf = (x: readonly string[], y: readonly string[]) =>
    interleavings(x.slice(1), y).map((rest) => [x[0] ?? '', ...rest])
  return [...firstOf(a, b), ...firstOf(b, a)]
}

it('every order of an answer and two events gives the same transcript', () => {
  const texts = interleavings(event('Closed'), event('SyncConnected'))
    .flatMap((events) => interleavings(events, ['[', 'a', ']\n']))
    .map((parts) => parts.join(''))
  expect(texts).toHaveLength(210)
  expect([...new Set(texts.map(withoutEvents))]).toEqual(['[a]\n'])
  expect(new Set(texts.map(eventsLast)).size).toBe(1)
})

it('an event that is missing, different or without its heading still shows', () => {
  const texts = [[], event('Closed'), event('Expired'), event('Closed').slice(1)].map(
    (parts) => `Created /a\n${parts.join('')}`,
  )
  expect(new Set(texts.map(eventsLast)).size).toBe(texts.length)
})
