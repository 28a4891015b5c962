import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import { java, python } from '../../tools/oracle.ts'
import { Ensemble, type Kind, until } from '../../tools/servers.ts'
import { describeWith } from '../support/describe-with.ts'

describeWith([java, 'the package python3-kazoo'], 'kazoo moves to our follower', () => {
  it.each<Kind>(['java', 'ours'])('and gets its own reply under a leader of %s', async (kind) => {
    // Three of four servers are a quorum, so the last of these three wins the election.
    await using ensemble = await Ensemble.prepare(['ours', 'ours', kind, 'ours'], {
      tickTime: 4000,
    })
    const slow = ensemble.server(1)
    const follower = ensemble.server(2)
    const leader = ensemble.server(3)
    for (const server of [slow, follower, leader]) server.start()
    await ensemble.serving()
    expect(await leader.mode()).toBe('leader')

    const proposals = async () =>
      Number(/zk_proposal_count\s+(\d+)/.exec(await leader.fourLetterWord('mntr'))?.[1])
    const script = join(import.meta.dirname, 'kazoo_renumbering.py')
    const kazoo = spawn(python, [script, leader.address, follower.address])
    onTestFinished(() => void kazoo.kill())
    const lines = createInterface(kazoo.stdout)[Symbol.asyncIterator]()

    for (const step of ['connected', 'sent']) {
      expect((await lines.next()).value).toBe(step)
      slow.pause()
      const before = await proposals()
      kazoo.stdin.write('\n')
      await until('the write is proposed', async () => (await proposals()) > before)
    }

    slow.resume()
    expect((await lines.next()).value).toBe('NodeExistsError')
  })
})
