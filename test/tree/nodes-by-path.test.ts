import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { DataNode, newStat, parentPath } from '../../src/tree/index.ts'
import { NodesByPath } from '../../src/tree/nodes-by-path.ts'

const PATHS = ['/', '/a', '/b', '/a/a', '/a/b', '/a/b/c', '/ab/c']
const step = fc.record({
  kind: fc.constantFrom('set', 'delete', 'get'),
  path: fc.constantFrom(...PATHS),
})

describe('the znodes by path', () => {
  it('behave like one Map', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
        const [nodes, model] = [new NodesByPath(), new Map<string, DataNode>()]
        for (const { kind, path } of steps) {
          const node = new DataNode(null, -1n, newStat(0n, 0n, 0n))
          for (const map of [nodes, model]) {
            if (kind === 'set') map.set(path, node)
            else if (kind === 'delete') map.delete(path)
          }
          // Not after every step, because asking changes what the map remembers.
          if (kind === 'get') expect(nodes.get(path)).toBe(model.get(path))
          expect(nodes.size).toBe(model.size)
        }
        expect(new Map(nodes)).toEqual(model)
        expect(nodes.get('')).toBeUndefined()
        for (const parent of PATHS) {
          const children = [...model.keys()].filter(
            (path) => path !== '/' && parentPath(path) === parent,
          )
          expect(nodes.childrenOf(parent).map(({ path }) => path)).toEqual(children)
        }
      }),
      { numRuns: 500 },
    )
  })
})
