/** Stage 4. */
import type { Call } from '../../call.ts'
import type { Check } from '../../check.ts'
import type { Connection } from '../../connection.ts'
import type { Scene } from '../../scene.ts'
import { focused } from './focused.ts'

/** Sends a setWatches with a data watch and a child watch for this path. */
function restoreWatches(connection: Connection, path: string): Call {
  const lists = { dataWatches: [path], existWatches: [], childWatches: [path] }
  return connection.setWatches({ ...lists, relativeZxid: connection.lastZxidSeen })
}

/** A server that sends no events must not pass. Earlier scenes test the events themselves. */
function untilEvent(s: Scene, connection: Connection): void {
  s.until(`an event for ${connection.name}`, () => connection.lastEventPlace >= 0)
}

export const WATCHES: readonly Check[] = [
  focused(
    {
      stage: 4,
      name: 'setWatches keeps the watches that a connection has',
      rule:
        'A client with many watches sends them in several setWatches requests. Each one adds to ' +
        'the watches of the connection, and removes none.',
    },
    (s) => {
      const ada = s.session('ada')
      const paths = ['/a', '/b', '/c']
      for (const path of paths) ada.create(path).ok()
      for (const path of paths) s.test(() => restoreWatches(ada, path).ok())

      ada.setData('/a', 'x').ok()
      ada.create('/b/child').ok()
      const expected = ['NodeChildrenChanged /b', 'NodeDataChanged /a']
      s.test(() => s.expect("ada's events", ada.takeEvents(), expected))
    },
  ),
  focused(
    {
      stage: 4,
      name: 'setWatches looks only at committed changes',
      rule:
        'An event shows a change, so it waits for the disk. Like any read, setWatches uses the ' +
        'tree that holds committed transactions only.',
    },
    (s) => {
      const ada = s.session('ada', s.leader)
      const ben = s.session('ben', s.leader)
      ada.create('/a').ok()

      s.stallDisks(s.servers, 700)
      ben.delete('/a')
      s.pass(150)
      restoreWatches(ada, '/a')

      const failure = 'ada got an event while no disk had the change'
      s.test(() => s.never(failure, () => ada.takeEvents().length > 0, 500))
      untilEvent(s, ada)
    },
  ),
  focused(
    {
      stage: 4,
      name: 'setWatches waits for the write before it',
      rule:
        'All replies on a connection come in the order of the requests. So setWatches waits in ' +
        'the queue, like any read.',
    },
    (s) => {
      const ada = s.session('ada')
      ada.create('/a').ok()

      s.stallDisks(s.servers, 300)
      ada.setData('/a', 'x')
      s.test(() => restoreWatches(ada, '/a').ok())
      untilEvent(s, ada)
    },
  ),
  focused(
    {
      stage: 4,
      name: 'setWatches sends its events before its reply',
      rule:
        'The reply to setWatches has a zxid, which the client then counts as seen. So the ' +
        'events for the changes that it has missed come first.',
    },
    (s) => {
      const ada = s.session('ada')
      const { place } = s.test(() => restoreWatches(ada, '/deleted').ok())
      untilEvent(s, ada)

      if (ada.lastEventPlace < place) return
      s.test(() => s.fail("the reply to ada's setWatches came before an event for /deleted"))
    },
  ),
]
