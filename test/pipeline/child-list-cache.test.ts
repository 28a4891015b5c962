/** A cached list of children has the same bytes as one that is encoded without the cache. */
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { encode } from '../../src/jute/index.ts'
import { ChildListCache } from '../../src/pipeline/child-list-cache.ts'
import { type DataNode, DataTree } from '../../src/tree/index.ts'
import { GetChildrenResponse, OPEN_ACL_UNSAFE } from '../../src/wire/index.ts'

function treeWith(...paths: string[]) {
  const tree = new DataTree()
  for (const [i, path] of paths.entries())
    tree.createNode(path, null, OPEN_ACL_UNSAFE, 0n, -1, BigInt(i + 1), 0n)
  return { tree, node: (path: string) => tree.getNode(path) as DataNode }
}

it('follows every create and delete, also in a multi and when the counter of children has overflowed', () => {
  const transaction = fc.array(fc.constantFrom('/a', '/b', '/a/x', '/a/y', '/a/ü', '/b/x'), {
    minLength: 1,
    maxLength: 3,
  })
  const property = fc.property(
    fc.array(transaction, { minLength: 30 }),
    fc.nat(3),
    fc.boolean(),
    (transactions, size, overflowed) => {
      const { tree } = treeWith()
      const cache = new ChildListCache(size)
      for (const [i, paths] of transactions.entries()) {
        const zxid = BigInt(i + 1)
        for (const path of paths) {
          const node = tree.getNode(path)
          if (node === undefined)
            tree.createNode(path, null, OPEN_ACL_UNSAFE, 0n, overflowed ? -(2 ** 31) : -1, zxid, 0n)
          else if (node.children === null) tree.deleteNode(path, zxid)
        }
        for (const node of ['/', '/a', '/b'].flatMap((path) => tree.getNode(path) ?? [])) {
          expect(cache.listOf(node)).toEqual(
            encode(GetChildrenResponse, { children: [...(node.children ?? [])] }),
          )
        }
      }
    },
  )
  fc.assert(property, { seed: 1, numRuns: 60 })
})

it('encodes a list once, until the cache is full', () => {
  const { node } = treeWith('/a', '/a/x', '/b', '/b/x')
  const cache = new ChildListCache(2)
  const first = cache.listOf(node('/a'))
  cache.listOf(node('/b'))
  expect(cache.listOf(node('/a'))).toBe(first)
  cache.listOf(node('/'))
  expect(cache.listOf(node('/a'))).not.toBe(first)
})

it('needs only one place for a list that changes often', () => {
  const { tree, node } = treeWith('/a', '/a/x', '/b')
  const cache = new ChildListCache(2)
  const first = cache.listOf(node('/a'))
  for (const zxid of [4n, 5n, 6n]) {
    tree.createNode(`/b/${zxid}`, null, OPEN_ACL_UNSAFE, 0n, -1, zxid, 0n)
    cache.listOf(node('/b'))
  }
  expect(cache.listOf(node('/a'))).toBe(first)
})

it('keeps at most 16 MiB, and nothing if its size is 0', () => {
  const name = 'x'.repeat(9 << 20)
  const { node } = treeWith('/a', `/a/${name}`, '/b', `/b/${name}`)
  const cache = new ChildListCache()
  const first = cache.listOf(node('/a'))
  expect(cache.listOf(node('/a')) === first).toBe(true)
  cache.listOf(node('/b'))
  expect(cache.listOf(node('/a')) === first).toBe(false)
  const off = new ChildListCache(0)
  expect(off.listOf(node('/'))).not.toBe(off.listOf(node('/')))
})
