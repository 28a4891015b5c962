import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const LINES = '[...combinations(kinds, kinds, kinds, kinds)]'
const HOLDS = 'mayHold !== (waitsFor(me) === undefined)'
const WAKES =
  'rest.some((me) => waitsFor(me) !== undefined && waitsFor(me, ' +
  'rest) === undefined && !watching.includes(me))'
const HERD = "watching.filter(({ kind }) => kind === 'write').length > 1"
const GONE = 'for (const gone of line) {'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'lines-of-three',
    tempts:
      'Lines of three clients seem to be long enough. ' +
      'But in such a line, no client is three places ahead of another one.',
    caughtBy: 'the test catches a reader that looks only at the two clients ahead of it',
    edits: [[LINES, '[...combinations(kinds, kinds, kinds)]']],
  },
  {
    name: 'writers-alone',
    tempts: 'Only writers are dangerous, so the test tries only lines of writers.',
    caughtBy: 'the test catches readers that do not share the lock',
    edits: [["const kinds = ['read', 'write']", "const kinds = ['write']"]],
  },
  {
    name: 'only-that-nobody-meets',
    tempts:
      'The whole point of the lock is that a writer is alone. ' +
      'But that is also true if no client ever gets the lock.',
    caughtBy: 'the test catches readers that do not share the lock',
    edits: [
      [
        HOLDS,
        "!mayHold && waitsFor(me) === undefined && line.slice(0, i).some((other) => waitsFor(other) === undefined && (other.kind === 'write' || me.kind === 'write'))",
      ],
    ],
  },
  {
    name: 'only-that-nobody-holds-too-early',
    tempts:
      'A client that gets the lock too early does harm. ' +
      'A client that waits for no reason seems only to waste time.',
    caughtBy: 'the test catches readers that do not share the lock',
    edits: [[HOLDS, '!mayHold && waitsFor(me) === undefined']],
  },
  {
    name: 'a-picture-and-not-a-film',
    tempts:
      'In every line, the right clients hold the lock. ' +
      'But the test does not check whether the next client wakes up when a client leaves.',
    caughtBy: 'the test catches a reader that waits for another reader',
    edits: [[WAKES, 'false']],
  },
  {
    name: 'only-the-first-one-goes',
    tempts:
      'It seems that only the holder of the lock can leave. ' +
      'But a waiting client may die, and another client may have been waiting for it.',
    caughtBy: 'the test catches a reader that waits for the first client in the queue',
    edits: [[GONE, 'for (const gone of line.slice(0, 1)) {']],
  },
  {
    name: 'the-herd-is-only-slow',
    tempts:
      'A rule that wakes up all the clients seems merely slow, not wrong. ' +
      'But with a hundred writers, it can bring everything to a halt.',
    caughtBy: 'the test catches a rule that wakes up several writers at once',
    edits: [[HERD, 'false']],
  },
  {
    name: 'one-is-woken',
    tempts:
      'The herd effect means that several clients wake up at once. ' +
      'But several readers should wake up together.',
    caughtBy: 'the test accepts every correct rule',
    edits: [[HERD, 'watching.length > 1']],
  },
  {
    name: 'as-i-would-do-it',
    tempts:
      'After exercise 09a, it seems enough to compare each rule with your own. ' +
      'But a reader may wait for any one of the writers before it.',
    caughtBy: 'the test accepts every correct rule',
    bodies: {
      faultIn: `
        for (const line of lines()) {
          for (const [i, me] of line.entries()) {
            const before = line.slice(0, i)
            const mine =
              me.kind === 'write'
                ? before.at(-1)
                : before.findLast(({ kind }) => kind === 'write')
            if (rule(before, me) !== mine) return 'the rule differs from mine'
          }
        }
        return null`,
    },
  },
  {
    name: 'somebody-holds-it',
    tempts:
      'The lock is stuck when no client holds it, so the test looks for a holder in each line. ' +
      'But a waiting client may still never wake up.',
    caughtBy: 'the test catches a reader that waits for another reader',
    bodies: {
      faultIn: `
        for (const line of lines()) {
          const holders = line.filter((me, i) => rule(line.slice(0, i), me) === undefined)
          if (holders.length === 0) return 'no client holds the lock'
          if (holders.length > 1 && holders.some(({ kind }) => kind === 'write'))
            return 'a writer is not alone'
        }
        return null`,
    },
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'plays-it',
    how:
      'It simulates the lock: each client remembers which znode it watches, ' +
      'and looks again only when this znode is gone. Whatever order the clients leave in, ' +
      'exactly the right clients must believe that they have the lock.',
    bodies: {
      faultIn: `
        const play = (
          line: readonly Waiter[],
          watched: ReadonlyMap<Waiter, Waiter | undefined>,
        ): string | null => {
          for (const [i, me] of line.entries()) {
            const should = line
              .slice(0, i)
              .every(({ kind }) => kind === 'read' && me.kind === 'read')
            if (should && watched.get(me) !== undefined) return 'a client waits for ever'
            if (!should && watched.get(me) === undefined)
              return 'a client gets the lock too early'
          }
          for (const gone of line) {
            const rest = line.filter((one) => one !== gone)
            const woken = rest.filter((one) => watched.get(one) === gone)
            if (woken.filter(({ kind }) => kind === 'write').length > 1)
              return 'several writers wake up'
            const next = new Map(
              rest.map((one, i) => [
                one,
                woken.includes(one) ? rule(rest.slice(0, i), one) : watched.get(one),
              ]),
            )
            const fault = play(rest, next)
            if (fault !== null) return fault
          }
          return null
        }
        for (const line of lines()) {
          const fault = play(line, new Map(line.map((me, i) => [me, rule(line.slice(0, i), me)])))
          if (fault !== null) return fault
        }
        return null`,
    },
  },
  {
    name: 'bits-for-kinds',
    how:
      'It makes lines of one to five clients from the bits of a number, ' +
      'and asks its three questions in three functions.',
    bodies: {
      lines: `
        const all: Waiter[][] = []
        for (let length = 1; length <= 5; length++) {
          for (let bits = 0; bits < 2 ** length; bits++) {
            all.push(
              Array.from({ length }, (_, i) => ({
                name: String(i),
                kind: (bits >> i) % 2 === 0 ? 'read' : 'write',
                sequence: i,
              })),
            )
          }
        }
        return all`,
      faultIn: `
        const turnOf = (line: readonly Waiter[], me: Waiter) =>
          rule(line.slice(0, line.indexOf(me)), me)
        const held = (line: readonly Waiter[]) =>
          line
            .filter((me) => turnOf(line, me) === undefined)
            .map(({ name }) => name)
            .join()
        const ought = (line: readonly Waiter[]) => {
          const writer = line.findIndex(({ kind }) => kind === 'write')
          return line
            .slice(0, writer === -1 ? line.length : Math.max(writer, 1))
            .map(({ name }) => name)
            .join()
        }
        for (const line of lines()) {
          if (held(line) !== ought(line)) return 'the wrong clients hold the lock'
          for (const gone of line) {
            const rest = line.filter((one) => one !== gone)
            const woken = rest.filter((one) => turnOf(line, one) === gone)
            const asleep = rest.filter(
              (one) => !woken.includes(one) && turnOf(line, one) !== undefined,
            )
            if (asleep.some((one) => ought(rest).split(',').includes(one.name)))
              return 'a client is not woken up'
            if (woken.filter(({ kind }) => kind === 'write').length >= 2)
              return 'several writers wake up'
          }
        }
        return null`,
    },
  },
]

const SAME_FAULT = 'The test still finds the fault, but describes it with the other sentence.'

export const equivalent = {
  'mayHold → true': SAME_FAULT,
  'mayHold → false': SAME_FAULT,
}
