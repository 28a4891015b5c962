/** The demo of chapter 08: what is on the disk when the power fails, and how a server recovers. */
import type { ZooKeeper } from '../src/client/index.ts'
import { formatId } from '../src/kernel/index.ts'
import type { Message } from '../src/simulator/index.ts'
import { type DiskOperation, snapshotFiles } from '../src/storage/index.ts'
import { broken } from './08-storage/broken.ts'
import { drawn, logOf, verdictOn, withBytes } from './08-storage/log-file.ts'
import { oneSale, type Sale } from './08-storage/one-sale.ts'
import { ask } from './08-storage/question.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

/** The number of runs in which the power fails just as the client receives its reply. */
const WORLDS = 20

const SHOWN = new Set(['ACKEPOCH', 'DIFF', 'SNAP', 'PROPOSAL', 'NEWLEADER', 'UPTODATE'])
const NOTES = new Set(['snapshot-loaded', 'recovered', 'sync-decided', 'history-durable'])

async function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Night(seed).play()
}

function renderOptions(): RenderOptions {
  return {
    hosts: ['s1', 's2', 's3'],
    shows: ({ name }: Message) => SHOWN.has(name),
    notes: NOTES,
    omits: new Set(['opening', 'away']),
  }
}

function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set(['opening', 'away', 'first', 'rule', 'group', 'bytes', 'damage', 'snapshots']),
  }
}

class Night {
  private readonly demo: AsyncDemo
  private readonly seed: bigint
  private seats = 0

  constructor(seed: bigint) {
    this.seed = seed
    this.demo = new AsyncDemo(seed, { chapter: '08-storage' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'The app was told "sold". Now the power fails in the whole theatre. What is on the disks?',
    )
    this.powerCuts('first', 'A FIRST VERSION: write, answer, and save later', false)
    this.powerCuts('rule', 'THE RULE: write, sync to disk, and only then answer', true)
    await this.group()
    this.bytes()
    this.damage()
    await this.snapshots()
    await this.catchingUp()
    return this.demo.lines
  }

  /** Repeats one sale, with a power failure after each of its disk operations. */
  private powerCuts(name: string, heading: string, forceSync: boolean): void {
    const { demo, seed } = this
    demo.say('heading', name, heading)
    const { operations } = oneSale(seed, forceSync, 'told')
    const row = (when: string, { acknowledged, kept }: Sale) => [
      when,
      acknowledged ? 'sold' : '·',
      kept ? 'sold' : '·',
      acknowledged && !kept ? '✗ LOST' : '',
    ]
    const rows = operations.map((operation, i) =>
      row(formatOperation(operation), oneSale(seed, forceSync, i + 1)),
    )
    demo.show(
      columns([
        ['the power fails after', 'the app was told', 'after the restart', ''],
        ...rows,
        row('the answer', oneSale(seed, forceSync, 'told')),
      ]),
    )
    let lost = 0
    for (let i = 1; i <= WORLDS; i++)
      if (!oneSale(seed + BigInt(1000 * i), forceSync, 'told').kept) lost++
    this.aside(
      `In ${WORLDS} other runs, the power fails right after the answer: ${lost} sales are lost.`,
    )
  }

  private async group(): Promise<void> {
    const { demo } = this
    await demo.open({ servers: 1 })
    const app = await demo.client('app', ['s1'])
    demo.say('heading', 'group', 'MANY SALES AT ONCE: one sync for all the waiting writes')
    const rows: string[][] = []
    for (const count of [1, 10, 100, 1000]) {
      const syncs = this.countSyncs()
      const begun = demo.now
      await this.sell(app, count)
      const [time, used] = [demo.now - begun, syncs()]
      rows.push([
        `${count}`,
        `${used}`,
        `${time.toFixed(1)} ms`,
        `${((1000 * count) / time).toFixed(0)}`,
      ])
    }
    demo.show(
      columns([['sales at once', 'syncs', 'all answered after', 'sales a second'], ...rows]),
    )
  }

  private bytes(): void {
    const { demo } = this
    demo.say('heading', 'bytes', 'THE LOG: byte for byte')
    const { bytes, starts } = logOf(['Ada', 'Ben', 'Cleo'])
    const record = (i: number): [number, string][] => {
      const length = (starts[i + 1] as number) - (starts[i] as number)
      return [
        [8, `${i + 1}: checksum (Adler-32) of the transaction`],
        [4, `${i + 1}: its length`],
        [length - 13, `${i + 1}: transaction ${formatId(BigInt(i + 1))}`],
        [1, `${i + 1}: end mark`],
      ]
    }
    const parts: [number, string][] = [
      [4, 'ZKLG'],
      [4, 'version 2'],
      [8, 'dbid'],
      ...record(0),
      ...record(1),
      ...record(2),
    ]
    demo.show(
      columns(
        drawn(bytes, [
          ...parts,
          [bytes.length - (starts[3] as number), 'zeros, up to the end of the file'],
        ]),
      ),
    )
  }

  private damage(): void {
    const { demo } = this
    demo.say('heading', 'damage', 'TORN OR DAMAGED: what the server accepts at the end of a log')
    const { bytes, starts } = logOf(['Ada', 'Ben', 'Cleo'])
    const [first = 0, second = 0, third = 0, end = 0] = starts
    const flipped = (at: number) => withBytes(bytes, at, [(bytes[at] as number) ^ 1])
    const cases: readonly (readonly [string, Uint8Array])[] = [
      ['nothing is wrong', bytes],
      ['the file ends in the middle of record 3', bytes.slice(0, third + 30)],
      [
        'record 3: second half and end mark are zeros',
        withBytes(bytes, third + 40, new Array(end - third - 40).fill(0)),
      ],
      ['record 3: one bit is wrong', flipped(third + 44)],
      ['record 2: one bit is wrong', flipped(second + 44)],
      [
        'record 2: second half and end mark are zeros',
        withBytes(bytes, second + 40, new Array(third - second - 40).fill(0)),
      ],
      ['record 1: its length is negative', withBytes(bytes, first + 8, [0xff, 0xff, 0xff, 0xf0])],
      ['the first 16 bytes are not a header', flipped(0)],
      ['the file contains only zeros', new Uint8Array(bytes.length)],
    ]
    const rows = cases.map(([what, content]) => {
      const { last, damage } = verdictOn(content)
      return [what, damage === null ? `ends with ${formatId(last)}` : 'REFUSED']
    })
    demo.show(columns(rows))
    demo.show([`  ${verdictOn(flipped(third + 44)).damage}`])
  }

  private async snapshots(): Promise<void> {
    const { demo } = this
    await demo.open({ settings: { snapCount: 40 } })
    const app = await demo.client('app', [demo.leader])
    demo.say('heading', 'away', 'MANY SALES')
    for (let i = 0; i < 12; i++) await this.sell(app, 10)
    await demo.wait(200)
    demo.say('heading', 'snapshots', 'SNAPSHOTS: each server takes its own')
    const rows = demo.ensemble.members.map(({ name }) => {
      const files = demo.ensemble.world.diskOf(name).list()
      const snapshots = snapshotFiles(files).map(({ zxid }) => formatId(zxid))
      return [name, snapshots.join(' '), demo.peer(name).database.hash().slice(0, 12)]
    })
    demo.show(columns([['', 'snapshots', 'hash of the database'], ...rows]))
    const [victim = ''] = demo.followers
    demo.ensemble.world.crash(victim, 'power')
    demo.say('fault', 'fault', `${victim} loses power, and then restarts.`)
    demo.ensemble.world.start(victim)
    await demo.until('it serves', () => demo.ensemble.isWhole())
  }

  private async catchingUp(): Promise<void> {
    await this.away(3, 0.33, 'the leader has the three missing transactions in memory')
    await this.away(12, 0, 'twelve are missing, and the leader reads its log')
    await this.away(12, 0.33, 'twelve are missing, and a snapshot is cheaper')
  }

  /**
   * A follower is down while seats are sold. The leader keeps the last five transactions in memory.
   */
  private async away(missed: number, snapshotSizeFactor: number, story: string): Promise<void> {
    const { demo } = this
    await demo.open({ settings: { commitLogCount: 5, snapshotSizeFactor } })
    const app = await demo.client('app', [demo.leader])
    await this.sell(app, 5)
    await demo.wait(100)
    const [victim = ''] = demo.followers
    demo.say('heading', 'away', 'ONE IS AWAY')
    demo.ensemble.world.crash(victim, 'power')
    await this.sell(app, missed)
    await demo.wait(100)
    demo.say('heading', 'catching-up', `CATCHING UP: ${story}`)
    demo.ensemble.world.start(victim)
    await demo.until('it serves', () => demo.ensemble.isWhole())
  }

  /** Sells seats all at once, and waits for all answers. */
  private async sell(app: ZooKeeper, count: number): Promise<void> {
    await this.demo.answer(
      Promise.all(Array.from({ length: count }, () => app.create(`/seat-${++this.seats}`))),
    )
  }

  /** Starts counting fsyncs of the log. The returned function stops and returns the count. */
  private countSyncs(): () => number {
    const { world } = this.demo.ensemble
    const { onStep } = world
    let count = 0
    world.onStep = (step) => {
      onStep?.(step)
      count += step.effects.filter(
        (effect) => effect.kind === 'disk' && effect.operation.kind === 'sync',
      ).length
    }
    return () => {
      world.onStep = onStep
      return count
    }
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

function formatOperation(operation: DiskOperation): string {
  if (operation.kind === 'list') return 'list'
  const size = operation.kind === 'write' ? `, ${operation.bytes.length} bytes` : ''
  return `${operation.kind} ${operation.file.replace('log/', '')}${size}`
}

runDemo(
  { play, renderOptions, drawing, ask },
  chapterOptions(
    '08-storage',
    'Storage: what is on the disk when the power fails, and how a server recovers.',
    {},
    [],
    null,
    broken,
  ),
)
