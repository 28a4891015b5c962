/**
 * The first steps: three short scenes for a reader who has never heard of ZooKeeper. Each is data:
 * what is done when, and what is said to it. What comes of it the servers decide.
 */
import { type Action, parseAction } from '../../src/simulator/index.ts'

export interface Lesson {
  /** As it stands in the address. */
  readonly play: string
  readonly title: string
  /**
   * The rule that the lesson shows. It stands above the stage from the beginning, after the words
   * “The rule:”.
   */
  readonly about: string
  readonly script: readonly Action[]
  /** What is said, and when, in ms. */
  readonly remarks: readonly (readonly [at: number, text: string])[]
  readonly until: number
}

/** All lessons have as many servers, and s3 leads first: of equal logs, the highest number wins. */
export const LESSON_SERVERS = 3
/** The servers that the client knows. The others may be cut off without its noticing. */
export const LESSON_DOORS = ['s2', 's3']

export const LESSONS: readonly Lesson[] = [
  {
    play: 'agreed',
    title: 'How is a write agreed on?',
    about:
      'a write is committed when a majority of the servers has it on disk. Only then is the client told that the write is done.',
    // The theatre has its session before the lesson begins: what happens first is a sale.
    script: [
      '600 list theatre /',
      '1000 create theatre /seat-1 Ada',
      '1200 create theatre /seat-2 Ben',
    ].map(parseAction),
    remarks: [
      [
        999,
        'A theatre is a client of these three servers. It sells seat 1 to Ada, so it writes /seat-1. The leader, s3, proposes the write to the other two servers. Watch the boxes in the servers’ logs: when is the theatre told that the seat is sold?',
      ],
      [
        1150,
        'The leader and one other server had the write on disk. Two of three are a majority (a quorum), so the leader committed the write, and the theatre was told. The leader did not wait for the third server. Now the theatre sells seat 2.',
      ],
      [
        1400,
        'What happens to a write if the leader dies before a majority has it? You see that in the next scene.',
      ],
    ],
    until: 1410,
  },
  {
    play: 'vanishes',
    title: 'Can an uncommitted write vanish?',
    about:
      'an uncommitted write may vanish, because the next leader may never have heard of it. Before the commit, no client is told that the write is done.',
    script: [
      '1000 create theatre /seat-1 Ada',
      ...['1200 cut s3 s1', '1200 cut s3 s2', '1210 create theatre /seat-2 Ben', '1300 power s3'],
      ...[
        '5600 create theatre /seat-2 Cleo',
        '5790 mend s3 s1',
        '5790 mend s3 s2',
        '5800 start s3',
      ],
    ].map(parseAction),
    remarks: [
      [
        1200,
        'Seat 1 is sold to Ada. Now the network fails in one direction: nothing that the leader s3 sends arrives any more. No server has noticed yet.',
      ],
      [
        1210,
        'The theatre tries to sell seat 2 to Ben. The leader will write the sale into its own log, but cannot send it to the other servers.',
      ],
      [
        1300,
        'Now s3 loses power. Seat 2 is on one disk of three, which is not a majority. The theatre was never told that the seat is sold.',
      ],
      [
        5600,
        'The other two servers go on without s3. Seat 2 is still free, so the theatre sells it to Cleo.',
      ],
      [
        5800,
        'The network works again, and s3 comes back. Its log has a sale that no other server knows.',
      ],
      [
        7900,
        's3 has to take over the history of the new leader, in which Ben’s sale is missing. So the uncommitted write has vanished. If one of the other servers had known the write, the write could have survived.',
      ],
    ],
    until: 7910,
  },
  {
    play: 'stays',
    title: 'Can a committed write vanish?',
    about:
      'a committed write cannot vanish. A majority elects the next leader, and any two majorities share a server. So at least one voter has the write.',
    script: [
      '1000 create theatre /seat-1 Ada',
      ...[
        '1200 cut s3 s1',
        '1210 create theatre /seat-2 Ben',
        '1300 power s3',
        '5600 read theatre /seat-2',
      ],
    ].map(parseAction),
    remarks: [
      [
        1200,
        'Seat 1 is sold to Ada. Now the network fails in one place: nothing that the leader s3 sends to s1 arrives any more. Messages from s3 to s2 still arrive.',
      ],
      [
        1210,
        'The theatre tries to sell seat 2 to Ben. The leader’s proposal reaches s2, but not s1. Is that enough for a commit?',
      ],
      [
        1300,
        'It was enough: s3 and s2 had the sale on disk, and two of three are a majority. The theatre was told that seat 2 is sold. Now the leader loses power. Of the two servers that are left, s1 has never heard of the sale.',
      ],
      [5600, 'The theatre asks: who has seat 2?'],
      [
        5800,
        'Ben still has seat 2. A committed write cannot vanish, because every majority contains a server that has it. The voters choose the server whose log ends with the newest entry, and the others copy that log. (Entry 2.1 is newer than 1.3, because epoch 2 came after epoch 1.)',
      ],
    ],
    until: 5810,
  },
]
