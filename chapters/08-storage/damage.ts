/** A log of three sales: its bytes, and what a server does when they are wrong. */
import { hexOf } from '../../src/kernel/index.ts'
import { plainStory } from '../support/story.ts'
import { logOf, verdictOn, withBytes } from './log-file.ts'

const { bytes: log, starts } = logOf(['Ada', 'Ben', 'Cleo'])
const [first = 0, second = 0, third = 0, end = 0] = starts

export const bytes = plainStory('THE LOG: its header and its first record', ({ table }) => {
  const row = (from: number, to: number, meaning: string) => {
    const words = hexOf(log.subarray(from, to)).match(/.{1,8}/g)!
    return [from, words.slice(0, 3).join(' ') + (words.length > 3 ? ' …' : ''), meaning]
  }
  table([
    ['offset', 'bytes, in hex', 'field'],
    row(0, first, 'header of the file'),
    row(first, first + 8, 'checksum (Adler-32) of the transaction'),
    row(first + 8, first + 12, 'length of the transaction'),
    row(first + 12, second - 1, 'the transaction'),
    row(second - 1, second, 'end mark'),
  ])
})

export const damage = plainStory('TORN OR DAMAGED: the end of a log', ({ table }) => {
  const flipped = (at: number) => withBytes(log, at, [log[at]! ^ 1])
  const row = (label: string, content: Uint8Array) => {
    // The zxids of this log are 1, 2 and 3, so the last one is also a count.
    const { damage, last } = verdictOn(content)
    return [label, damage === null ? `keeps ${last} records` : 'REFUSES to start']
  }
  table([
    ['in the log', 'the server'],
    row('nothing is wrong', log),
    row('the file ends in the middle of record 3', log.slice(0, third + 30)),
    row('record 3: second half and end mark are zeros', log.slice().fill(0, third + 40, end)),
    row('record 3: one bit is wrong', flipped(third + 44)),
    row('record 2: one bit is wrong', flipped(second + 44)),
    row('record 2: second half and end mark are zeros', log.slice().fill(0, second + 40, third)),
    row('record 1: its length is negative', withBytes(log, first + 8, [0xff, 0xff, 0xff, 0xf0])),
    row('the first 16 bytes are not a header', flipped(0)),
    row('the file contains only zeros', log.slice().fill(0)),
  ])
})
