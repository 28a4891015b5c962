/** zkCli.sh prints events from a thread of its own. This file keeps the order of its two threads out of the tests. */
import type { Shell } from './shell.ts'

/** An event is printed in two parts, and the other thread can print between them. */
const EVENT_PART = /\nWATCHER::\n|\nWatchedEvent .*\n/g

/** What a shell printed, without its events. */
export function withoutEvents(text: string): string {
  return text.replace(EVENT_PART, '')
}

/** What a shell printed, with the parts of its events sorted and at the end. Two sessions have two threads for events. */
export function eventsLast(text: string): string {
  return [
    withoutEvents(text),
    ...(text.match(EVENT_PART) ?? []).toSorted((a, b) => (a < b ? -1 : 1)),
  ].join('')
}

/** Waits until a new shell has its session and has finished its greeting, in whichever order. */
export async function greeted(shell: Shell): Promise<void> {
  await shell.heard(/state:SyncConnected type:None .*\n/)
  await answered(shell)
}

/** Waits until a shell is done with the lines typed so far, and returns what it printed. Only such a shell can answer one more line. */
export function answered(shell: Shell): Promise<string> {
  shell.say('printwatches')
  return shell.heard(/printwatches is (on|off)\n/)
}
