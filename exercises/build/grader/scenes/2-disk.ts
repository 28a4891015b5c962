/** Stage 2. */
import { formatId } from '../../../../src/kernel/index.ts'
import type { Sender } from '../call.ts'
import type { Check } from '../check.ts'
import { scene } from '../scene.ts'
import { ALL, BEFORE_RECOVERY, restartAll } from './steps.ts'

export const DISK: readonly Check[] = [
  scene(
    {
      stage: 2,
      except: BEFORE_RECOVERY,
      name: 'an acknowledged write survives a power cut',
      rule: 'After a restart, the server has every write that it has acknowledged.',
      seeds: 3,
    },
    (s) => {
      const ada = s.client('ada')
      s.setUp(() => ada.create('/seat', 'free').ok())
      const { stat } = ada.setData('/seat', 'Ada')
      s.cutPower(...s.servers)
      s.world.crash('ada', 'kill')
      restartAll(s)
      const ben = s.client('ben')
      ben.getData('/seat').hasData('Ada').hasStat(stat)
      const { zxid } = ben.create('/next').ok()
      if (zxid <= stat.mzxid) s.fail(`the zxid ${formatId(zxid)} was used before the restart`)
    },
  ),
  scene(
    {
      stage: 2,
      name: 'no client sees a write before it is on the disk',
      rule:
        'A power cut can undo a write until disk.sync has called back. So until then, ' +
        'the server must not reply to the write, and must not show it to any reader.',
    },
    (s) => {
      const ada = s.client('ada')
      const ben = s.client('ben', s.leader)
      s.stallDisks(s.servers, 1000)
      const write = ada.create('/seat')
      s.never("ada's create was acknowledged while no disk had it", () => write.hasSucceeded, 300)
      const read = ben.exists('/seat')
      s.never('ben saw /seat while no disk had it', () => read.hasSucceeded, 600)
      write.ok()
    },
  ),
  scene(
    {
      stage: 2,
      name: 'a restart rebuilds the whole state from the log',
      rule:
        'Append every transaction, including errors. Applying the log must give the same ' +
        'tree, with every Stat and every count of children, and the same last zxid.',
      own: ALL,
    },
    (s) => {
      const ada = s.session('ada')
      const next = (client: Sender) => client.create('/queue/n-', '', 'PERSISTENT_SEQUENTIAL')
      s.setUp(() => {
        ada.create('/queue').ok()
        next(ada).ok()
        next(ada).ok()
        ada.delete('/queue/n-0000000001').ok()
      })

      const ben = s.client('ben')
      const { stat } = ben.setData('/queue', 'x')
      const { zxid } = ada.create('/queue').gives('NODEEXISTS')
      s.pass(200)
      if (!s.disk(s.leader).log.some((txn) => txn.zxid === zxid)) {
        s.fail(`the refused create has the zxid ${formatId(zxid)}, which is not in the log`)
      }

      s.cutPower(...s.servers, 'ben')
      restartAll(s)

      const cy = s.client('cy')
      cy.getChildren('/queue').hasChildren('n-0000000000').hasStat(stat)
      s.expect('the next name', next(cy).path, '/queue/n-0000000002')
    },
  ),
  scene(
    {
      stage: 2,
      name: 'a refusal waits for the disk too',
      rule:
        'The reason for an error may be a write that a power cut can still undo. So the reply ' +
        'to a refused write also waits until its transaction is committed.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben', s.leader)
      s.stallDisks(s.servers, 600)
      ada.create('/seat')
      s.pass(50)
      const second = ben.create('/seat')
      s.never('ben was told that /seat exists while no disk had it', () => second.isAnswered, 500)
      second.gives('NODEEXISTS')
    },
  ),
  scene(
    {
      stage: 2,
      name: 'a sync does not cover later writes',
      rule:
        'A sync covers what was appended before the call. A transaction that came later needs ' +
        'a later sync.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben')
      s.pass(50)
      s.stallDisks(s.servers, 300)
      ada.create('/first')
      s.pass(100)
      s.stallDisks(s.servers, 700)
      const second = ben.create('/second')
      s.never("ben's create was acknowledged while no disk had it", () => second.isAnswered, 650)
      second.ok()
    },
  ),
  scene(
    {
      stage: 2,
      name: 'a ping waits for the write before it',
      rule:
        'All replies on a connection come in the order of the requests. That includes pings ' +
        'and invalid requests.',
      own: ALL,
    },
    (s) => {
      const ada = s.session('ada')
      s.stallDisks(s.servers, 300)
      const calls = [ada.create('/a'), ada.ping(), ada.getData('no-slash'), ada.create('/b')]
      const outcomes = calls.map((call) => call.outcome())
      s.expect('the replies', outcomes, ['ok', 'ok', 'BADARGUMENTS', 'ok'])
    },
  ),
  scene(
    {
      stage: 2,
      name: 'a write in flight outlives its connection',
      rule:
        'A transaction in the log is applied even if its client has gone. Only the request ' +
        "with the transaction's session and xid gets its result.",
    },
    (s) => {
      const first = s.session('ada')
      const ben = s.session('ben')
      s.stallDisks(s.servers, 300)
      first.create('/seat', 'Ada')
      s.pass(50)
      first.disconnect()
      s.pass(400)
      ben.getData('/seat').hasData('Ada')

      const second = s.reconnect(first)
      second.opening.ok()
      s.stallDisks(s.servers, 300)
      second.create('/other')
      s.pass(50)
      second.disconnect()
      s.stallDisks(s.servers, 600)
      const third = s.reconnect(second)
      third.setData('/seat', 'once').ok()
      s.pass(100)
      ben.getData('/seat').hasStat({ version: 1 })
      third.create('/other').gives('NODEEXISTS')
    },
  ),
]
