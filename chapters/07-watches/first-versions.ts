/** A wrong server: the real one, but it delays its watch events. */

import { createPeer } from '../../src/peer/index.ts'
import type { CreateServer } from '../../src/simulator/index.ts'
import { onServing, replaceMethod } from '../../src/simulator/museum/patch.ts'

/** Holds each event back until the server has sent two more replies, to any client. */
export const eventsAfterAnswers: CreateServer = (settings) => {
  const peer = createPeer(settings)
  for (const mode of ['leader', 'learner'] as const) {
    onServing(peer, mode, ({ pipeline }) => {
      const { next } = (
        pipeline as unknown as {
          readonly pipeline: { readonly committer: { readonly next: object } }
        }
      ).pipeline.committer
      let [waiting, due]: (() => void)[][] = [[], []]
      replaceMethod<readonly unknown[], void>(
        next,
        'notify',
        (original) =>
          (...event) =>
            void waiting?.push(() => original(...event)),
      )
      replaceMethod<readonly unknown[], void>(next, 'reply', (original) => (...answer) => {
        original(...answer)
        for (const tell of due ?? []) tell()
        due = waiting
        waiting = []
      })
    })
  }
  return peer
}
