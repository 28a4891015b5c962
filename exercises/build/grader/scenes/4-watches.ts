/** Stage 4. */
import type { Check } from '../check.ts'
import type { Connection } from '../connection.ts'
import { type Scene, scene } from '../scene.ts'

/** Expects exactly these events since the last call, in alphabetical order. */
function expectEvents(s: Scene, connection: Connection, ...expected: string[]): void {
  connection.sync()
  s.expect(`${connection.name}'s new events`, connection.takeEvents(), expected)
}

export const WATCHES: readonly Check[] = [
  scene(
    {
      stage: 4,
      name: 'a watch fires once, before its client sees the change',
      rule:
        'The next change sends one event to the client, before any reply that shows the ' +
        'change. Then the watch is gone.',
    },
    (s) => {
      const ada = s.client('ada')
      const ben = s.client('ben', s.leader)
      s.setUp(() => ada.create('/config').ok())
      ada.getData('/config', true).ok()
      ben.setData('/config', 'one').ok()
      ben.setData('/config', 'two').ok()
      ada.sync()
      s.expect("ada's events", ada.events, ['NodeDataChanged /config'])
      ada.getData('/config', true).ok()
      const own = ada.setData('/config', 'three').ok()
      const { watches } = s.ensemble.history
      if ((watches.at(-1)?.event?.place ?? Number.POSITIVE_INFINITY) < own.place) return
      s.fail("the reply to ada's own setData came before the event")
    },
  ),
  scene(
    {
      stage: 4,
      name: 'a watch that has fired is gone',
      rule:
        'Remove each watch that fires. A delete removes both the data watch and the child ' +
        'watch, and sends one event.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben', s.leader)
      const change = () => {
        ben.create('/a/child').ok()
        ben.setData('/a', 'x').ok()
        for (const path of ['/a/child', '/a']) ben.delete(path).ok()
        ben.create('/a').ok()
      }

      ada.exists('/a', true).gives('NONODE')
      ben.create('/a').ok()
      change()
      expectEvents(s, ada, 'NodeCreated /a')

      ada.exists('/a', true).ok()
      ada.getData('/a', true).ok()
      ada.getChildren('/a', true).ok()
      change()
      expectEvents(s, ada, 'NodeChildrenChanged /a', 'NodeDataChanged /a')

      ada.getData('/a', true).ok()
      ada.getChildren('/a', true).ok()
      ben.delete('/a').ok()
      ben.create('/a').ok()
      change()
      expectEvents(s, ada, 'NodeDeleted /a')
    },
  ),
  scene(
    {
      stage: 4,
      name: 'only a read that asks for a watch sets one',
      rule:
        'getData and getChildren set no watch on a missing znode. A child watch ignores the ' +
        'data of the children, and their own children.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben', s.leader)
      ada.exists('/a').gives('NONODE')
      ada.getData('/a', true).gives('NONODE')
      ada.getChildren('/a', true).gives('NONODE')
      for (const path of ['/a', '/a/b']) ben.create(path).ok()
      expectEvents(s, ada)
      ada.getChildren('/a', true).ok()
      ben.setData('/a/b', 'x').ok()
      ben.create('/a/b/c').ok()
      expectEvents(s, ada)
      ben.delete('/a/b/c').ok()
      ben.delete('/a/b').ok()
      expectEvents(s, ada, 'NodeChildrenChanged /a')
    },
  ),
  scene(
    {
      stage: 4,
      name: 'a watch belongs to its connection',
      rule:
        'Each connection that watches a znode gets its own event. A new connection of the ' +
        'same session starts without watches.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben')
      const cy = s.session('cy')
      s.setUp(() => ada.create('/a').ok())
      for (const client of [ada, ben, cy]) client.getData('/a', true).ok()
      const again = s.reconnect(cy)
      again.opening.ok()
      again.setData('/a', 'x').ok()
      for (const client of [ada, ben]) expectEvents(s, client, 'NodeDataChanged /a')
      expectEvents(s, again)
    },
  ),
  scene(
    {
      stage: 4,
      name: 'a watch is set when its read is answered, and fires at the commit',
      rule:
        'A read that waits behind a write sees that write, so its watch is for the next ' +
        'change. An event shows a change, so it also waits for the disk.',
    },
    (s) => {
      const ada = s.session('ada', s.leader)
      const ben = s.session('ben')
      s.setUp(() => ada.create('/a').ok())

      s.stallDisks(s.servers, 200)
      ada.setData('/a', 'one')
      ada.getData('/a', true).hasData('one')
      expectEvents(s, ada)

      s.stallDisks(s.servers, 500)
      const write = ben.setData('/a', 'two')
      s.never(
        'ada got an event while no disk had the change',
        () => ada.takeEvents().length > 0,
        450,
      )
      write.ok()
      expectEvents(s, ada, 'NodeDataChanged /a')
    },
  ),
  scene(
    {
      stage: 4,
      name: 'setWatches fires or sets each watch, never both',
      rule:
        "Follow the page's table. A data watch looks at mzxid, and a child watch at pzxid. A " +
        'change at lastZxidSeen itself is one that the client has seen. The events come ' +
        'before the reply.',
    },
    (s) => {
      const ada = s.session('ada')
      const ben = s.session('ben', s.leader)
      const restore = (relativeZxid: bigint, data: string[], exist: string[], child: string[]) => {
        ada.sync()
        ada
          .setWatches({ relativeZxid, dataWatches: data, existWatches: exist, childWatches: child })
          .ok()
        return ada.takeEvents()
      }
      for (const path of ['/data', '/parent']) ben.create(path).ok()
      const seen = ben.create('/same').ok().zxid
      ben.setData('/data', 'x').ok()
      ben.create('/parent/child').ok()
      s.expect(
        'the events for changed znodes',
        restore(seen, ['/data', '/gone'], ['/same'], ['/parent', '/lost']),
        [
          'NodeChildrenChanged /parent',
          'NodeCreated /same',
          'NodeDataChanged /data',
          'NodeDeleted /gone',
          'NodeDeleted /lost',
        ],
      )
      for (const path of ['/data', '/same']) ben.setData(path, 'y').ok()
      for (const path of ['/gone', '/lost', '/lost/child']) ben.create(path).ok()
      ben.delete('/parent/child').ok()
      expectEvents(s, ada)

      const last = ben.create('/last').ok().zxid
      ben.setData('/data', 'z').ok()
      ben.create('/parent/child').ok()
      s.expect(
        'the events for unchanged znodes',
        restore(last, ['/last', '/parent'], ['/new'], ['/last', '/data']),
        [],
      )
      ben.setData('/last', 'x').ok()
      for (const path of ['/new', '/data/child']) ben.create(path).ok()
      expectEvents(s, ada, 'NodeChildrenChanged /data', 'NodeCreated /new', 'NodeDataChanged /last')
    },
  ),
]
