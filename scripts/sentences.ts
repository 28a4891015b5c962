/**
 * `npm run sentences -- --seed 7`: prints random sentences of the course, so that you can check
 * whether each is clear without its context.
 */
import { Command } from 'commander'
import { Prng } from '../src/kernel/index.ts'
import { allSentences } from './book/sentences.ts'

const { seed, count, from } = new Command('sentences')
  .description('draws sentences of README, chapters, exercises and quiz answers at random')
  .option('--seed <n>', 'another number draws other sentences', '1')
  .option('--count <n>', 'how many', '80')
  .option('--from <text>', 'only from places whose name contains this', '')
  .parse()
  .opts<{ seed: string; count: string; from: string }>()

if (!/^\d+$/.test(seed) || !/^\d+$/.test(count)) {
  console.error('--seed and --count: expected a whole number')
  process.exit(2)
}
const all = (await allSentences()).filter(({ place }) => place.includes(from))
const random = new Prng(BigInt(seed))
const drawn = Array.from(
  { length: Math.min(Number(count), all.length) },
  () => all.splice(random.below(all.length), 1)[0],
)
for (const [i, sentence] of drawn.entries())
  console.log(`${String(i + 1).padStart(3)}  ${sentence?.text}\n     (${sentence?.place})`)
