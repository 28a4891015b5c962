/** What can be played in the lab. */
import { LESSONS } from './lessons.ts'

export interface Entry {
  /** As it stands in the address. */
  readonly play: string
  readonly title: string
  /** What to look for, in a sentence or two. */
  readonly about: string
  /** What is chosen at first. */
  readonly variant?: string
  /** The chapter's file; none for the stage of one's own. */
  readonly chapter?: string
}

/** For a reader who is new here. */
export const FIRST_STEPS: readonly Entry[] = LESSONS.map(({ play, title, about }) => ({
  play,
  title,
  about,
}))

export const SANDBOX: Entry = {
  play: 'ensemble',
  title: 'An ensemble of your own',
  about:
    'A theatre sells a seat every half second. The servers agree on each sale. Kill the leader, cut a connection, and see what they do.',
}

export const STORM: Entry = {
  play: 'storm',
  title: 'A storm',
  about:
    'Servers crash, disks fill up, connections break, clocks jump. At the end all of this is mended, and every promise is checked.',
}

export const CHAPTERS: readonly Entry[] = [
  [
    '00-first-steps',
    'First steps',
    'One write on its way through three servers, and another one after the leader has failed.',
  ],
  ['01-quorums', 'Quorums', 'How many servers must know of a sale? Wrong rules sell a seat twice.'],
  [
    '02-paxos',
    'Paxos',
    'Servers agree on one value, then on a log of values. Which server may propose, and what is a promise for?',
  ],
  [
    '03-election',
    'Election',
    'Each server tells the others which server it would follow, until a majority agrees.',
  ],
  [
    '04-zab',
    'Zab',
    'A leader dies with two sales on the way. One of them survives. Which, and why?',
  ],
  [
    '05-znodes',
    'Znodes',
    'The leader passes on results, not requests. The runs show what goes wrong when servers pass on requests.',
  ],
  [
    '06-sessions',
    'Sessions',
    'A client falls silent. The leader decides when its session is over.',
  ],
  [
    '07-watches',
    'Watches',
    'A watch tells a client of a change once, before the client can see anything newer.',
  ],
  [
    '08-storage',
    'Storage',
    'The power fails at every moment of a write. What is left on the disk?',
  ],
  [
    '09-recipes',
    'Recipes',
    'Locks, queues and elections: first the obvious version, then one that works.',
  ],
  [
    '10-ensemble',
    'The ensemble',
    'One sale on its way from a socket through every server, and back.',
  ],
  [
    '11-operations',
    'Operations',
    'The night shift: an even number of servers, a split network, restarts one by one, and a server that is replaced.',
  ],
  ['12-in-the-wild', 'In the wild', 'HDFS, HBase, Kafka and Dubbo, with a crash at each step.'],
  ['13-claims', 'Claims', 'What people say about ZooKeeper, and a run that tests it.'],
].map(([chapter = '', title = '', about = '']) => ({
  play: chapter.slice(0, 2),
  title,
  about,
  chapter,
  ...(chapter.startsWith('13') && { variant: '28' }),
}))

/** The ending that a scene shows if its address names none. */
export function usualVariant(play: string): string {
  return CHAPTERS.find((entry) => entry.play === play)?.variant ?? ''
}
