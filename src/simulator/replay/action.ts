/**
 * What somebody does to a running ensemble, as plain data: faults and clients' requests alike. A run is its options, its seed and
 * a list of these, so it can be written down, sent to others, changed at one point, and run again.
 *
 * As text an action is a line such as `7000.5 kill leader`: the time in milliseconds, a verb, and its words.
 */
import type { Millis } from '../../kernel/index.ts'
import type { Victim } from '../faults/fault.ts'

/** One thing that is done, and when. */
export type Action = { readonly at: Millis } & (
  | {
      /** `kill` ends the process, `power` the machine; `pause` holds the process until `resume`. */
      readonly do: 'kill' | 'power' | 'start' | 'pause' | 'resume'
      readonly server: Victim
    }
  /** What one host sends to another one waits, from `cut` to `mend`. The other direction stays as it is. */
  | { readonly do: 'cut' | 'mend'; readonly from: string; readonly to: string }
  /** Messages in this direction take so many times as long; 1 is normal. */
  | { readonly do: 'delay'; readonly from: string; readonly to: string; readonly times: number }
  /** The disk takes so many times as long; 1 is normal. */
  | { readonly do: 'disk'; readonly server: Victim; readonly times: number }
  /** A client that is not there yet comes with its first request. */
  | {
      readonly do: 'create' | 'ephemeral' | 'sequential' | 'set'
      readonly client: string
      readonly path: string
      readonly data: string
    }
  | {
      readonly do: 'delete' | 'read' | 'watch' | 'list' | 'sync'
      readonly client: string
      readonly path: string
    }
  /** Stands in line for a lock, and gives it back. */
  | { readonly do: 'lock' | 'unlock'; readonly client: string; readonly path: string }
  | { readonly do: 'leave'; readonly client: string }
)

/** The name of what is done. */
export type Verb = Action['do']

/** The words behind each verb. The last one may hold blanks. */
const WORDS: Readonly<Record<Verb, readonly string[]>> = {
  ...{
    kill: ['server'],
    power: ['server'],
    start: ['server'],
    pause: ['server'],
    resume: ['server'],
  },
  ...{
    cut: ['from', 'to'],
    mend: ['from', 'to'],
    delay: ['from', 'to', 'times'],
    disk: ['server', 'times'],
  },
  ...{
    create: ['client', 'path', 'data'],
    ephemeral: ['client', 'path', 'data'],
    sequential: ['client', 'path', 'data'],
  },
  ...{
    set: ['client', 'path', 'data'],
    delete: ['client', 'path'],
    read: ['client', 'path'],
    watch: ['client', 'path'],
  },
  ...{
    list: ['client', 'path'],
    sync: ['client', 'path'],
    lock: ['client', 'path'],
    unlock: ['client', 'path'],
    leave: ['client'],
  },
}

/** What no host, path or client of an action may look like. */
const NAME = /^[\w-]{1,20}$/

/** A line that is not an action; the message says why. */
export class ActionError extends Error {
  override name = 'ActionError'
}

/** An action as a line of text. */
export function formatAction(action: Action): string {
  const words = WORDS[action.do].map((name) =>
    String((action as unknown as Record<string, string | number>)[name]),
  )
  return [action.at, action.do, ...words].join(' ').trimEnd()
}

/** Reads a line of text. Throws {@link ActionError}. */
export function parseAction(line: string): Action {
  const [time = '', verb = '', ...rest] = line.trim().split(' ')
  const at = Number(time)
  if (time === '' || !Number.isFinite(at) || at < 0)
    throw new ActionError(`‘${line}’: an action begins with its time in milliseconds, such as 7000`)
  if (!Object.hasOwn(WORDS, verb))
    throw new ActionError(
      `‘${line}’: there is no action ‘${verb}’. There are ${Object.keys(WORDS).join(', ')}`,
    )
  const names = WORDS[verb as Verb]
  const words = [...rest.slice(0, names.length - 1), rest.slice(names.length - 1).join(' ')]
  const action: Record<string, string | number> = { at, do: verb }
  for (const [i, name] of names.entries()) action[name] = valueOf(line, name, words[i] ?? '')
  return action as unknown as Action
}

function valueOf(line: string, name: string, word: string): string | number {
  if (name === 'data') return word
  if (name === 'path') {
    if (/^\/\S*$/.test(word) && !/\/\/|.\/$/.test(word)) return word
    throw new ActionError(`‘${line}’: a path such as /seat-1 is wanted, not ‘${word}’`)
  }
  if (name === 'times') {
    const times = Number(word)
    if (times > 0 && times <= 10_000) return times
    throw new ActionError(`‘${line}’: a number from 1 to 10000 is wanted, not ‘${word}’`)
  }
  if (NAME.test(word)) return word
  throw new ActionError(
    `‘${line}’: the name of a ${name === 'client' ? 'client' : 'server'} is missing`,
  )
}
