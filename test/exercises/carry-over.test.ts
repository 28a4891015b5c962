import { describe, expect, it } from 'vitest'
import { carryOver } from '../../exercises/support/carry-over.ts'

describe('carryOver', () => {
  it('keeps the learner’s body and parameter names, and today’s other code', () => {
    const saved = 'const GIVEN = 1\nexport function f(mine: Old) { return mine + GIVEN }\n'
    const starter = 'const GIVEN = 2\nexport function f(x: New) { throw 0 }\n'
    expect(carryOver(saved, starter, ['f'])).toBe(
      'const GIVEN = 2\nexport function f(mine: New) { return mine + GIVEN }\n',
    )
  })

  it('copies the helpers and imports that the body needs, in their order', () => {
    const saved = [
      "import { a, unused, b } from '../../src/hosts/simulation/index.ts'",
      'const FIRST = b',
      'const SECOND = FIRST + 1',
      'function stale() {}',
      'export function f() { return a(SECOND) }',
    ]
    const starter = ["import { a } from './a.ts'", 'export function f() { throw 0 }']
    expect(carryOver(saved.join('\n'), starter.join('\n'), ['f']).split('\n')).toEqual([
      "import { a } from './a.ts'",
      "import { b } from '../../src/simulator/index.ts'",
      'export function f() { return a(SECOND) }',
      'const FIRST = b',
      'const SECOND = FIRST + 1',
    ])
  })

  it('copies the members that the learner has added to a class', () => {
    const saved = 'class A {\n  #count = 0\n  next() { return this.#count++ }\n}'
    expect(carryOver(saved, 'class A {\n  next() { throw 0 }\n}', ['A.next'])).toBe(
      'class A {\n  next() { return this.#count++ }\n  #count = 0\n}',
    )
  })

  it('throws if the learner’s file lacks a function', () => {
    expect(() => carryOver('', 'function f() {}', ['f'])).toThrow('0 declarations are called f')
  })
})
