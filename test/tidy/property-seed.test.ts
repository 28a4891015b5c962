import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { propertySeed } from '../support/property-seed.ts'

describe('a property test without a seed of its own', () => {
  it('tries the same cases in every run, because chapters quote which tests fail', () => {
    const cases = () => {
      const tried: number[] = []
      fc.assert(fc.property(fc.integer(), (number) => tried.push(number) > 0))
      return tried
    }
    expect(cases()).toEqual(cases())
  })

  it('takes another seed from ZK_PROPERTY_SEED', () => {
    expect([undefined, '', '7', ' -12 '].map(propertySeed)).toEqual([1, 1, 7, -12])
    expect(() => propertySeed('seven')).toThrow(
      'ZK_PROPERTY_SEED=seven: the seed must be a whole number, such as 7',
    )
  })
})
