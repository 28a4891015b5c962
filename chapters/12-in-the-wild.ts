/**
 * The demo of chapter 12: four systems that are built on ZooKeeper. Each runs with a failure after
 * every step of its protocol, and then with one line of the protocol left out.
 */
import { broken } from './12-in-the-wild/broken.ts'
import * as dubbo from './12-in-the-wild/dubbo.ts'
import * as hbase from './12-in-the-wild/hbase.ts'
import * as hdfs from './12-in-the-wild/hdfs.ts'
import * as kafka from './12-in-the-wild/kafka.ts'
import { ask } from './12-in-the-wild/question.ts'
import { allFailurePlans, type Direct, Trial } from './12-in-the-wild/trial.ts'
import { AsyncDemo } from './support/async-demo.ts'
import { columns } from './support/columns.ts'
import { type ChapterOptions, chapterOptions } from './support/options.ts'
import type { RenderOptions } from './support/render.ts'
import { runDemo } from './support/run-demo.ts'

function play({ seed }: ChapterOptions): Promise<readonly string[]> {
  return new Visit(seed).play()
}

/** The failover is shown message by message. The other scenes are tables. */
function renderOptions(): RenderOptions {
  const shows = ({ name, from, to }: { name: string; from: string; to: string }) =>
    ['create2', 'setData', 'getData', 'notification'].includes(name) &&
    [from, to].some((host) => /^nn\d$/.test(host))
  return {
    hosts: ['nn1', 'nn2', 's1', 's2', 's3'],
    shows,
    notes: new Set(),
    omits: new Set(['opening']),
  }
}

/** The diagram shows only the failover. */
function drawing(): RenderOptions {
  return {
    ...renderOptions(),
    omits: new Set(['opening', 'hdfs', 'hbase', 'kafka', 'dubbo', 'registry']),
  }
}

class Visit {
  private readonly demo: AsyncDemo

  constructor(seed: bigint) {
    this.demo = new AsyncDemo(seed, { chapter: '12-in-the-wild' })
  }

  /** Returns the trace. */
  async play(): Promise<readonly string[]> {
    this.aside(
      'The theatre keeps its films in HDFS and its bookings in HBase. ' +
        'It sends out news through Kafka, and its services find each other ' +
        'with Dubbo. All four systems use the same ZooKeeper ensemble, ' +
        'with a session timeout of 2 seconds.',
    )
    await this.failover()
    await this.tried(
      'HDFS',
      'the NameNode that takes over fails after one of its steps',
      hdfs.STEPS,
      hdfs.failover(),
      [
        ['the old one is not stopped', hdfs.failover({ ...hdfs.RULES, fences: false })],
        ['breadcrumb is ephemeral', hdfs.failover({ ...hdfs.RULES, breadcrumb: 'EPHEMERAL' })],
        ['breadcrumb comes last', hdfs.failover({ ...hdfs.RULES, leftFirst: false })],
      ],
    )
    await this.tried(
      'HBASE',
      'the master fails after one of its steps',
      hbase.STEPS,
      hbase.regionServerFails(),
      [
        ['log is not renamed', hbase.regionServerFails({ ...hbase.RULES, renames: false })],
        [
          'new master does not look back',
          hbase.regionServerFails({ ...hbase.RULES, looksBack: false }),
        ],
      ],
    )
    await this.tried(
      'KAFKA',
      'the new controller fails after one of its steps',
      kafka.STEPS,
      kafka.controllerFails(),
      [['brokers ignore the epoch', kafka.controllerFails({ looksAtEpoch: false })]],
    )
    await this.tried(
      'DUBBO',
      'a provider fails after one of its steps',
      dubbo.STEPS,
      dubbo.providerFails(),
      [
        ['znodes are persistent', dubbo.providerFails({ ...dubbo.RULES, mode: 'PERSISTENT' })],
        ['no second registration', dubbo.providerFails({ ...dubbo.RULES, again: false })],
        ['watch is set once', dubbo.providerFails({ ...dubbo.RULES, watchesOn: false })],
      ],
    )
    await this.withoutRegistry()
    return this.demo.lines
  }

  private async failover(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'failover', 'HDFS: the active NameNode freezes')
    const trial = new Trial(demo, '', null)
    const played = trial.play(hdfs.failover())
    await demo.until('it is over', () => played.outcome !== null)
    this.aside(`In the end: ${played.outcome?.text}.`)
  }

  /**
   * Runs a protocol with a failure after each step, and then with each line left out. All trials
   * run concurrently in one world.
   */
  private async tried(
    name: string,
    what: string,
    steps: readonly string[],
    right: Direct,
    wrong: readonly (readonly [string, Direct])[],
  ): Promise<void> {
    const { demo } = this
    // One server is enough, because the trials test its clients.
    await demo.open({ servers: 1 })
    demo.say('heading', name.toLowerCase(), `${name}: ${what}`)
    const { world } = demo.ensemble
    const { onStep } = world
    world.onStep = null
    const runs = [['', right] as const, ...wrong].map(([variant, direct], i) => ({
      variant,
      results: allFailurePlans(steps).map((plan, k) => ({
        plan,
        played: new Trial(demo, `${i}-${k}`, plan).play(direct),
      })),
    }))
    await demo.until('all is over', () =>
      runs.every(({ results }) => results.every(({ played }) => played.outcome !== null)),
    )
    world.onStep = onStep
    const [first, ...others] = runs.map(({ variant, results }) => ({
      variant,
      results: results.map(({ plan, played: { outcome } }) => ({
        plan,
        text: outcome?.text ?? '',
        holds: outcome?.holds ?? false,
      })),
    }))
    demo.show(
      columns([
        ['fails after the step', '', 'in the end'],
        ...(first?.results ?? []).map(({ plan, text }) => [
          plan?.step ?? '(no failure)',
          plan?.failure ?? '',
          text,
        ]),
      ]),
    )
    this.aside('With one line changed:')
    demo.show(
      columns([
        ['', 'wrong', 'for example'],
        ...others.map(({ variant, results }) => {
          const broken = results.filter(({ holds }) => !holds)
          return [variant, `${broken.length} of ${results.length}`, broken[0]?.text ?? '']
        }),
      ]),
    )
  }

  private async withoutRegistry(): Promise<void> {
    const { demo } = this
    await demo.open()
    demo.say('heading', 'registry', 'DUBBO: ZooKeeper itself fails, for five seconds')
    const { world, members } = demo.ensemble
    const fail = () => {
      for (const { name } of members) world.crash(name, 'power')
      demo.say('fault', 'fault', 'Servers s1, s2 and s3 lose power.')
    }
    const mend = () => {
      for (const { name } of members) world.start(name)
    }
    const played = new Trial(demo, 'registry', null).play(dubbo.registryFails(fail, mend))
    await demo.until('it is over', () => played.outcome !== null)
    this.aside(`In the end, the consumer's list is ${played.outcome?.text}.`)
  }

  private aside(text: string): void {
    this.demo.say('aside', 'aside', text)
  }
}

const options = chapterOptions(
  '12-in-the-wild',
  'In the wild: HDFS, HBase, Kafka and Dubbo, with a failure after each step.',
  { live: 'run the HDFS failover with real processes and three servers' },
  [],
  null,
  broken,
)
// Imported lazily, because only the live demo needs the Node host.
if (options.variants.has('live')) await (await import('./12-in-the-wild/live.ts')).playLive()
else runDemo({ play, renderOptions, drawing, ask }, options)
