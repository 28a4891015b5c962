/**
 * Actions on a running ensemble, as plain data: faults and clients' requests. A run is determined
 * by its options, its seed and its actions, so it can be saved, shared, edited and replayed.
 *
 * As text, an action is a line such as `7000.5 kill leader`: the time in milliseconds, a verb, and
 * its arguments.
 */
import type { Millis } from '../../kernel/index.ts'
import type { Victim } from '../faults/fault.ts'

export type Action = { readonly at: Millis } & (
  | {
      /** `kill` ends the process, `power` the machine; `pause` holds the process until `resume`. */
      readonly do: 'kill' | 'power' | 'start' | 'pause' | 'resume'
      readonly server: Victim
    }
  /**
   * From `cut` to `mend`, bytes from one host to the other are held back. The other direction is
   * not affected.
   */
  | { readonly do: 'cut' | 'mend'; readonly from: string; readonly to: string }
  /** Cuts all links between these servers, such as `s4,s5`, and the other servers. */
  | { readonly do: 'partition'; readonly servers: string }
  /** Ends all cuts, partitions and delays. */
  | { readonly do: 'heal' }
  /** Messages in this direction take this many times as long; 1 is normal. */
  | { readonly do: 'delay'; readonly from: string; readonly to: string; readonly times: number }
  /** The disk takes this many times as long; 1 is normal. */
  | { readonly do: 'disk'; readonly server: Victim; readonly times: number }
  /** A client's first request creates the client. */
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
  /** Acquires or releases a lock. */
  | { readonly do: 'lock' | 'unlock'; readonly client: string; readonly path: string }
  | { readonly do: 'leave'; readonly client: string }
)

export type Verb = Action['do']

/** The arguments of each verb. The last one may contain spaces. */
const WORDS: Readonly<Record<Verb, readonly string[]>> = {
  kill: ['server'],
  power: ['server'],
  start: ['server'],
  pause: ['server'],
  resume: ['server'],
  cut: ['from', 'to'],
  mend: ['from', 'to'],
  partition: ['servers'],
  heal: [],
  delay: ['from', 'to', 'times'],
  disk: ['server', 'times'],
  create: ['client', 'path', 'data'],
  ephemeral: ['client', 'path', 'data'],
  sequential: ['client', 'path', 'data'],
  set: ['client', 'path', 'data'],
  delete: ['client', 'path'],
  read: ['client', 'path'],
  watch: ['client', 'path'],
  list: ['client', 'path'],
  sync: ['client', 'path'],
  lock: ['client', 'path'],
  unlock: ['client', 'path'],
  leave: ['client'],
}

/** The valid names of hosts and clients. */
const NAME = /^[\w-]{1,20}$/

/** A line that is not an action; the message says why. */
export class ActionError extends Error {
  override name = 'ActionError'
}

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
  if (!Object.hasOwn(WORDS, verb)) {
    throw new ActionError(
      `‘${line}’: there is no action ‘${verb}’. There are ${Object.keys(WORDS).join(', ')}`,
    )
  }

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

  if (name === 'servers') {
    if (word.split(',').every((server) => NAME.test(server))) return word
    throw new ActionError(`‘${line}’: expected servers such as s4,s5, not ‘${word}’`)
  }

  if (NAME.test(word)) return word
  throw new ActionError(
    `‘${line}’: the name of a ${name === 'client' ? 'client' : 'server'} is missing`,
  )
}
