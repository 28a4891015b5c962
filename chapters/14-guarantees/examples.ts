/** The histories that chapter 14 asks the reader to judge. They are made up, not recorded. */
import { type Call, FREE } from './history.ts'

function calls(kind: Call['kind']) {
  return (client: string, seat: number, value: string, sent: number, replied: number): Call => ({
    client,
    kind,
    seat: `seat-${seat}`,
    value,
    sent,
    replied,
  })
}

const read = calls('read')
const write = calls('write')

export const EXAMPLES: Readonly<Record<string, readonly Call[]>> = {
  A: [write('app', 1, 'Ada', 0, 5), read('board', 1, FREE, 1, 2), read('web', 1, 'Ada', 3, 4)],
  B: [write('app', 1, 'Ada', 0, 5), read('web', 1, 'Ada', 1, 2), read('board', 1, FREE, 3, 4)],
  C: [write('app', 1, 'Ada', 0, 5), read('board', 1, 'Ada', 1, 2), read('board', 1, FREE, 3, 4)],
  D: [write('app', 1, 'Ada', 0, 1), write('web', 2, 'Ben', 2, 3), read('web', 1, FREE, 4, 5)],
  E: [
    write('app', 1, 'Ada', 0, 1),
    write('app', 2, 'Ben', 2, 3),
    read('board', 2, 'Ben', 4, 5),
    read('board', 1, FREE, 6, 7),
  ],
}
