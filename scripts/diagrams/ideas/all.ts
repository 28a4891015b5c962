/** All pictures of ideas, each with what it is made from. */

import type { Picture } from '../../../tools/picture.ts'
import type { Drawing } from '../drawing.ts'
import { balcony, histories } from './comparisons.ts'
import { shrinking, zabBesideRaft } from './last-chapters.ts'
import { acceptors, sessionLine, snapshotAndLog, votes } from './machines.ts'
import { overview } from './overview.ts'
import { processors } from './processors.ts'
import { overlap, survival } from './proofs.ts'
import { lockLine, positions, quorums, znodes } from './rules.ts'
import { latencyPlot, throughputPlot } from './scale.ts'
import { smallZooKeeper } from './small-zookeeper.ts'
import { eventFirst, oneWrite, type Printed, threeLogs } from './stories.ts'

/** Demos whose output {@link ideaPictures} reads. */
export const TOLD = [
  'npx tsx chapters/00-first-steps.ts --diagram',
  'npx tsx chapters/04-zab.ts',
  'npx tsx chapters/07-watches.ts --diagram',
  'npx tsx chapters/02-paxos.ts',
] as const

/** @param printed what the demos of {@link TOLD} print */
export async function ideaPictures(printed: Printed): Promise<Drawing[]> {
  const [write, logs, event, paxos] = TOLD
  const from = (file: string, pictures: Readonly<Record<string, Picture>>) =>
    Object.entries(pictures).map(
      ([name, picture]): Drawing => ({
        name: `ideas-${name}`,
        from: file,
        text: picture.svg(file),
        isPicture: true,
      }),
    )
  return [
    ...from('scripts/diagrams/ideas/overview.ts', { overview: overview() }),
    ...from('scripts/diagrams/ideas/rules.ts', {
      quorums: quorums(),
      positions: positions(),
      znodes: znodes(),
      locks: lockLine(),
    }),
    ...from('scripts/diagrams/ideas/machines.ts', {
      acceptors: acceptors(),
      votes: votes(),
      session: sessionLine(),
      snapshot: snapshotAndLog(),
    }),
    ...from('scripts/diagrams/ideas/proofs.ts', { overlap: overlap(), survival: survival() }),
    ...from('scripts/diagrams/ideas/processors.ts', { processors: processors() }),
    ...from('scripts/diagrams/ideas/small-zookeeper.ts', { 'nine-files': smallZooKeeper() }),
    ...from(write, { write: oneWrite(printed) }),
    ...from(logs, { logs: threeLogs(printed) }),
    ...from(event, { event: eventFirst(printed) }),
    ...from(paxos, { balcony: balcony(printed(paxos)) }),
    ...from('chapters/14-guarantees/examples.ts', { histories: histories() }),
    ...from('scripts/diagrams/ideas/last-chapters.ts', {
      shrinking: shrinking(),
      raft: await zabBesideRaft(),
    }),
    ...from('scripts/diagrams/ideas/scale.ts', {
      throughput: await throughputPlot(),
      distance: await latencyPlot(),
    }),
  ]
}
