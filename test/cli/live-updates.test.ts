import { expect, it, vi } from 'vitest'
import { LiveSession } from '../../src/cli/live/session.ts'
import { updatesOf } from '../../src/cli/live/updates.ts'
import { CREATOR_ALL_ACL } from '../../src/index.ts'
import { startEnsemble } from '../../src/testing.ts'

it('the live page hides a protected znode if the user logs out while it is being read', {
  timeout: 60_000,
}, async () => {
  await using ensemble = await startEnsemble({ servers: 1 })
  const session = new LiveSession({ servers: ensemble.connectString })
  await session.logIn({ scheme: 'digest', user: 'ada', password: 'pw' })
  const { zk } = session
  await zk.create('/secret', { data: 'hidden', acl: CREATOR_ALL_ACL })
  const reply = await zk.getData('/secret')
  vi.spyOn(zk, 'getData').mockImplementation(async () => {
    await session.logIn(null)
    // Apache ZooKeeper 3.8.0 answers `exists` without a look at the ACL.
    const answer = { stat: reply.stat, watch: new Promise(() => {}) }
    vi.spyOn(session.zk, 'exists').mockResolvedValue(answer as never)
    return reply as never
  })

  let error: string | undefined
  const view = { selected: '/secret', folders: [] }
  for await (const update of updatesOf(session, view, AbortSignal.timeout(20_000))) {
    if (update.kind === 'znode') ({ error } = update)
    if (error !== undefined) break
  }
  await session.close()
  expect(error).toMatch(/^You may not read this znode/)
})

it('the live page lists a child that is created while two tabs read its parent', async () => {
  await using ensemble = await startEnsemble({ servers: 1 })
  const session = new LiveSession({ servers: ensemble.connectString })
  const { zk } = session
  await zk.create('/app')

  // If a reply and the event arrive together, the shared watch fires before that read returns.
  const getChildren = zk.getChildren.bind(zk)
  const reads = vi.spyOn(zk, 'getChildren')
  const firstTab = session.children('/app')
  reads.mockImplementationOnce(async (path) => {
    const reply = await getChildren(path, { watch: true })
    await zk.create('/app/new')
    await reply.watch
    return reply
  })
  const secondTab = session.children('/app')
  await Promise.all([firstTab, secondTab])

  const fresh = await session.children('/app')
  const cached = await session.children('/app')
  await session.close()
  expect(fresh).toEqual(['new'])
  expect(cached).toBe(fresh)
})
