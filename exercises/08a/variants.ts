import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const ZERO = 'if (length === 0) return this.end()'
const CRC =
  'if (this.view.getUint32(this.at) !== 0 || this.view.getUint32(this.at + 4) !== ' +
  "adler32(bytes)) return this.damage(offset, 'CRC check failed')"
const MARK = 'if (this.bytes[end - 1] !== END_MARK) return this.end()'

export const wrong: readonly WrongSolution[] = [
  {
    name: 'damage-is-the-end',
    tempts:
      'The server should always start, so it ignores a damaged record. ' +
      'But then a committed transaction may be silently lost.',
    caughtBy: 'a record is damaged if it has its end mark but its checksum is wrong',
    edits: [[CRC, CRC.replace("this.damage(offset, 'CRC check failed')", 'this.end()')]],
  },
  {
    name: 'damaged-last-record-is-the-end',
    tempts:
      'A power failure hits the last record, so a wrong checksum there seems to be a torn write. ' +
      'But the end mark shows that this record was once complete.',
    caughtBy: 'a record is damaged if it has its end mark but its checksum is wrong',
    edits: [
      [
        "this.damage(offset, 'CRC check failed')",
        'this.whole && end === this.bytes.length ? this.end() : ' +
          "this.damage(offset, 'CRC check failed')",
      ],
    ],
  },
  {
    name: 'torn-is-damage',
    tempts:
      'It seems safest to refuse every incomplete record. ' +
      'But then an operator has to repair the server after every power failure.',
    caughtBy: 'if a record has no end mark, the log ends just before that record',
    edits: [
      [
        MARK,
        "if (this.bytes[end - 1] !== END_MARK) return this.damage(offset, 'CRC check failed')",
      ],
    ],
  },
  {
    name: 'end-mark-not-looked-at',
    tempts:
      'The checksum already shows whether the record is complete, so the end mark seems ' +
      'unnecessary. But only the end mark distinguishes a torn record from a damaged one.',
    caughtBy: 'if a record has no end mark, the log ends just before that record',
    edits: [[MARK, '']],
  },
  {
    name: 'checksum-not-looked-at',
    tempts:
      'The end mark is there, so the record was written completely. ' +
      'But some of its bytes may have changed since then.',
    caughtBy: 'a record is damaged if it has its end mark but its checksum is wrong',
    edits: [[CRC, '']],
  },
  {
    name: 'half-a-checksum',
    tempts:
      'Adler-32 has 32 bits, so the upper half of the 64-bit checksum is always zero. ' +
      'But in a damaged record, it may not be.',
    caughtBy: 'a record is damaged if it has its end mark but its checksum is wrong',
    edits: [['this.view.getUint32(this.at) !== 0 || this.view', 'this.view']],
  },
  {
    name: 'padding-is-damage',
    tempts:
      'No transaction has length 0, so a record of length 0 seems to be damaged. ' +
      'But these zeros are only padding (ZOOKEEPER-1489).',
    caughtBy: 'an intact log is read all the way to the end',
    edits: [[ZERO, "if (length === 0) return this.damage(offset, 'CRC check failed')"]],
    visibleIn: 'random worlds',
  },
  {
    name: 'negative-length-is-the-end',
    tempts: 'A length of 0 ends the log, and a length below 0 seems to be the same case.',
    caughtBy: 'a record is damaged if its length is impossible',
    edits: [[ZERO, 'if (length <= 0) return this.end()']],
  },
  {
    name: 'offset-of-the-piece',
    tempts:
      'The offset in the chunk seems to be the offset in the file. ' +
      'But that is true only in the first chunk.',
    caughtBy: 'the result does not depend on how the file is split into chunks',
    edits: [['end: this.base + end }', 'end }']],
  },
  {
    name: 'ends-with-the-piece',
    tempts: 'It is easy to forget that the file may continue after the chunk that is in memory.',
    caughtBy: 'the result does not depend on how the file is split into chunks',
    edits: [
      [
        'if (!this.has(RECORD_OVERHEAD + length)) return this.breakOff()',
        'if (!this.has(RECORD_OVERHEAD + length)) return this.end()',
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'questions-by-consequence',
    how: 'It first checks for everything that ends the log, and then for every kind of damage.',
    bodies: {
      'LogReader.next': `
        if (this.over) return this.end()
        const offset = this.base + this.at
        if (offset === 0) return this.header()
        const length = this.has(12) ? this.view.getInt32(this.at + 8) : -1
        if (!this.has(12)) return this.breakOff()
        const possible = length >= 0 && length <= this.maxLength
        if (possible && length > 0 && !this.has(length + RECORD_OVERHEAD)) return this.breakOff()
        const next = this.at + RECORD_OVERHEAD + length
        if (length === 0 || (possible && this.bytes[next - 1] !== END_MARK)) return this.end()
        if (!possible) return this.damage(offset, 'a record of unreasonable length ' + length)
        const bytes = this.bytes.slice(this.at + 12, this.at + 12 + length)
        if (this.view.getBigUint64(this.at) !== BigInt(adler32(bytes)))
          return this.damage(offset, 'CRC check failed')
        if (length < 32)
          return this.damage(
            offset,
            'a record of ' + length + ' bytes, which is too short for a transaction',
          )
        const zxid = this.view.getBigInt64(this.at + 24)
        this.at = next
        return { kind: 'record', zxid, bytes, end: offset + RECORD_OVERHEAD + length }`,
    },
  },
  {
    name: 'reads-ahead',
    how:
      'It first extracts the record, and then examines it separately. ' +
      'Its messages about damage are different.',
    bodies: {
      'LogReader.next': `
        if (this.over) return this.end()
        const offset = this.base + this.at
        if (offset === 0) return this.header()
        if (this.bytes.length - this.at < 12) return this.breakOff()
        const length = this.view.getInt32(this.at + 8)
        if (length < 0 || length > this.maxLength)
          return this.damage(offset, 'no record has such a length')
        if (length === 0) return this.end()
        const size = length + RECORD_OVERHEAD
        if (this.bytes.length - this.at < size) return this.breakOff()
        const record = this.bytes.slice(this.at, this.at + size)
        const view = new DataView(record.buffer)
        if (record.at(-1) !== END_MARK) return this.end()
        const bytes = record.slice(12, -1)
        if (view.getBigInt64(0) !== BigInt(adler32(bytes)))
          return this.damage(offset, 'the checksum differs')
        if (length < 32) return this.damage(offset, 'too short')
        this.at += size
        return { kind: 'record', zxid: view.getBigInt64(24), bytes, end: offset + size }`,
    },
  },
]

export const equivalent = {
  '< → <=': 'At this point, a length of 0 has already ended the log.',
  '0 → 1 #3': 'At this point, a length of 0 has already ended the log.',
}
