/**
 * `npm run exercises`: runs the checks of each exercise against its wrong solutions and mutants.
 */
import { Command } from 'commander'
import { allExercises, type Entry, variantsOf } from '../exercises/support/catalogue.ts'
import { measure } from '../exercises/support/measure.ts'
import { firstSeedThatShows } from '../exercises/support/visible.ts'
import { ignoreStdioErrors } from '../src/node/log.ts'

const command = new Command('npm run exercises --')
  .description('Checks that wrong solutions and mutants fail, and that right solutions pass.')
  .argument('[ids...]', 'only these exercises')
  .option(
    '--simulate <seeds>',
    'instead, find the first seed whose simulation exposes each wrong solution (for visibleIn)',
    Number,
  )
  .action(main)

ignoreStdioErrors()
await command.parseAsync()

interface Options {
  readonly simulate?: number
}

async function main(ids: readonly string[], { simulate }: Options): Promise<void> {
  const all = await allExercises()
  const unknown = ids.filter((id) => !all.some((entry) => entry.id === id))
  if (unknown.length > 0) {
    return command.error(
      `error: there is no exercise ${unknown.join(', ')}; ` +
        `there are ${all.map(({ id }) => id).join(' ')}`,
    )
  }

  const entries = all.filter(({ id }) => ids.length === 0 || ids.includes(id))
  if (simulate !== undefined) return look(entries, simulate)

  const sum = { wrong: 0, mutants: 0, killed: 0, equivalent: 0, faults: 0 }
  for (const entry of entries) {
    const { wrong, mutants, killed, equivalent, score, faults, alive } = await measure(entry)
    const share = `${(100 * score).toFixed(0)} %`.padStart(5)
    console.log(
      `${entry.id}  ${String(wrong).padStart(2)} wrong  ` +
        `${String(mutants).padStart(3)} mutants, ` +
        `${equivalent} equivalent, ${share} noticed  ${entry.title}`,
    )
    for (const fault of faults) console.log(`     ✗ ${fault}`)
    for (const name of alive) console.log(`     alive: ${name}`)

    sum.wrong += wrong
    sum.mutants += mutants
    sum.killed += killed
    sum.equivalent += equivalent
    sum.faults += faults.length
  }

  console.log(
    `\n${entries.length} exercises, ${sum.wrong} wrong solutions, ` +
      `${sum.killed} of ${sum.mutants} mutants noticed, ` +
      `${sum.equivalent} equivalent; ${sum.faults} faults`,
  )
  if (sum.faults > 0) process.exitCode = 1
}

async function look(entries: readonly Entry[], seeds: number): Promise<void> {
  for (const entry of entries) {
    for (const wrong of (await variantsOf(entry)).wrong) {
      const found = await firstSeedThatShows(entry, wrong, seeds)
      const outcome = found === null ? `not within ${seeds}` : `within ${found} seeds`
      console.log(`${entry.id}  ${wrong.name.padEnd(40)} ${outcome}`)
    }
  }
}
