import { expect, test } from 'vitest'
import { JuteReader, JuteWriter } from '../../src/jute/index.ts'
import { fromUtf8, utf8 } from '../../src/kernel/index.ts'

test.each(['\uFEFFfirst', '\uFEFFa name of many letters', '\uFEFF\uFEFF', 'in the \uFEFF middle'])(
  'the string %j comes back unchanged',
  (text) => {
    const writer = new JuteWriter()
    writer.ustring(text)
    expect(new JuteReader(writer.finish()).ustring()).toBe(text)
  },
)

test('the text of a file loses its byte-order mark', () =>
  expect(fromUtf8(utf8('\uFEFF7\n'))).toBe('7\n'))
