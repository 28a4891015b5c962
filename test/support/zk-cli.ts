/** zkCli.sh prints events from a separate thread. These helpers hide the order of its threads. */
import type { Shell } from './shell.ts'

/** An event is printed in two parts, and the other thread can print between them. */
const EVENT_PART = /\nWATCHER::\n|\nWatchedEvent .*\n/g

/** What a shell printed, without its events. */
export function withoutEvents(text: string): string {
  return text.replace(EVENT_PART, '')
}

/** Sorts the events and moves them to the end, because each session has its own event thread. */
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

/** Waits until a shell has processed all input so far, and returns what it printed. */
export function answered(shell: Shell): Promise<string> {
  shell.say('printwatches')
  return shell.heard(/printwatches is (on|off)\n/)
}
