import {
  type LastChanges,
  type WatchEvent,
  WatcherType,
  Watches,
} from '../../src/watches/watch-tables.ts'
import { same } from '../support/check.ts'
import type { Checks } from '../support/exercise.ts'

type List =
  | 'dataWatches'
  | 'existWatches'
  | 'childWatches'
  | 'persistentWatches'
  | 'persistentRecursiveWatches'

const SEEN = 10n
const ME = 7
const PATH = '/seat-1'
const NODES: readonly (LastChanges | undefined)[] = [
  undefined,
  ...[4n, 10n, 11n].flatMap((mzxid) => [4n, 10n, 11n].map((pzxid) => ({ mzxid, pzxid }))),
]

export const checks: Checks = {
  'a data watch reports NodeDataChanged if data was written while the client was disconnected'() {
    for (const node of NODES)
      if (node !== undefined && node.mzxid > SEEN)
        tells(
          'dataWatches',
          node,
          ['NodeDataChanged'],
          'mzxid is larger than the last zxid that the client has seen',
        )
  },

  'a data watch reports nothing if the client has already seen the latest data'() {
    for (const node of NODES)
      if (node !== undefined && node.mzxid <= SEEN)
        tells(
          'dataWatches',
          node,
          [],
          'the client has already seen the latest data, ' +
            'and changes to the children do not fire a data watch',
        )
  },

  'data watches and child watches report NodeDeleted if the znode is gone'() {
    tells('dataWatches', undefined, ['NodeDeleted'], 'the znode existed when the watch was set')
    tells('childWatches', undefined, ['NodeDeleted'], 'the znode existed when the watch was set')
  },

  'a watch in `existWatches` reports NodeCreated if the znode now exists, regardless of when the znode was created'() {
    for (const node of NODES)
      if (node !== undefined)
        tells(
          'existWatches',
          node,
          ['NodeCreated'],
          'the znode did not exist when the watch was set',
        )
    tells('existWatches', undefined, [], 'the znode still does not exist')
  },

  'a child watch reports NodeChildrenChanged if the list of children changed while the client was disconnected'() {
    for (const node of NODES)
      if (node !== undefined && node.pzxid > SEEN)
        tells(
          'childWatches',
          node,
          ['NodeChildrenChanged'],
          'pzxid is larger than the last zxid that the client has seen',
        )
  },

  'a child watch reports nothing if the client has already seen the latest list of children'() {
    for (const node of NODES)
      if (node !== undefined && node.pzxid <= SEEN)
        tells(
          'childWatches',
          node,
          [],
          'the client has already seen the latest list of children, ' +
            'and changes to the data do not fire a child watch',
        )
  },

  'a standard watch is set again only if it has no missed change to report'() {
    const here = { mzxid: 4n, pzxid: 4n }
    const later = { mzxid: 11n, pzxid: 11n }
    stands('dataWatches', here, WatcherType.Data, true)
    stands('dataWatches', later, WatcherType.Data, false)
    stands('dataWatches', undefined, WatcherType.Data, false)
    stands('existWatches', undefined, WatcherType.Data, true)
    stands('existWatches', here, WatcherType.Data, false)
    stands('childWatches', here, WatcherType.Children, true)
    stands('childWatches', later, WatcherType.Children, false)
    stands('childWatches', undefined, WatcherType.Children, false)
    stands('dataWatches', here, WatcherType.Children, false)
    stands('childWatches', here, WatcherType.Data, false)
    stands('existWatches', undefined, WatcherType.Children, false)
  },

  'after a standard watch is set again, it fires only once'() {
    for (const [list, node] of [
      ['dataWatches', { mzxid: 4n, pzxid: 4n }],
      ['existWatches', undefined],
    ] as const) {
      const { watches } = set({ [list]: [PATH] }, node)
      const change = {
        type: node === undefined ? 'NodeCreated' : 'NodeDataChanged',
        path: PATH,
      } as const
      same(
        watches.fire(change).length,
        1,
        {
          given: [
            `setWatches restores the watch on ${PATH} (in ${list})`,
            `then ${PATH} changes (${change.type}): how many events does this change cause?`,
          ],
        },
        (count) => `${count} events`,
      )
      same(
        watches.fire(change).length,
        0,
        {
          given: [
            `setWatches restores the watch on ${PATH} (in ${list})`,
            `then ${PATH} changes twice (${change.type}): ` +
              'how many events does the second change cause?',
          ],
          because: 'a standard watch is used up when it fires',
        },
        (count) => `${count} events`,
      )
    }
  },

  'persistent watches are set again, but they do not report missed changes'() {
    for (const list of ['persistentWatches', 'persistentRecursiveWatches'] as const) {
      for (const node of NODES)
        tells(
          list,
          node,
          [],
          'a persistent watch reports only changes that happen after it has been set again',
        )
      const { watches } = set({ [list]: [PATH] }, { mzxid: 11n, pzxid: 11n })
      for (const time of ['first', 'second']) {
        same(
          watches.fire({ type: 'NodeDataChanged', path: PATH }).length,
          1,
          {
            given:
              `the watch in ${list} is restored, and then ${PATH} is written twice: ` +
              `how many events does the ${time} write cause?`,
          },
          (count) => `${count} events`,
        )
      }
      const below = watches.fire({ type: 'NodeDataChanged', path: `${PATH}/row` }).length
      same(
        below,
        list === 'persistentWatches' ? 0 : 1,
        {
          given: [
            `setWatches restores the watch on ${PATH} (in ${list})`,
            `then ${PATH}/row is written: how many events does this write cause?`,
          ],
          because: 'only a recursive watch reports changes below its znode',
        },
        (count) => `${count} events`,
      )
    }
  },

  'the events for `dataWatches` come first, then those for `existWatches`, then those for `childWatches`'() {
    const { events } = set(
      { childWatches: ['/c', '/d'], dataWatches: ['/a', '/b'], existWatches: ['/e'] },
      { mzxid: 11n, pzxid: 11n },
    )
    const expected = [
      'NodeDataChanged /a',
      'NodeDataChanged /b',
      'NodeCreated /e',
      'NodeChildrenChanged /c',
      'NodeChildrenChanged /d',
    ]
    same(
      events.map(({ type, path }) => `${type} ${path}`),
      expected,
      {
        given:
          'all the watched znodes have changed: /a and /b (dataWatches), /e (existWatches), ' +
          '/c and /d (childWatches)',
      },
    )
    same(
      events.every(({ watcher }) => watcher === ME),
      true,
      { given: `the request arrived on connection ${ME}: do all events go to this connection?` },
    )
  },
}

function set(
  lists: Partial<Record<List, readonly string[]>>,
  node: LastChanges | undefined,
): { readonly watches: Watches; readonly events: readonly WatchEvent[] } {
  const watches = new Watches()
  const none = {
    dataWatches: [],
    existWatches: [],
    childWatches: [],
    persistentWatches: [],
    persistentRecursiveWatches: [],
  }
  return {
    watches,
    events: watches.setWatches({ relativeZxid: SEEN, ...none, ...lists }, ME, () => node),
  }
}

function tells(
  list: List,
  node: LastChanges | undefined,
  expected: readonly string[],
  because: string,
): void {
  const { events } = set({ [list]: [PATH] }, node)
  same(
    events.map(({ type }) => type as string),
    [...expected],
    { given: draw(list, node), because },
  )
}

function stands(list: List, node: LastChanges | undefined, table: number, expected: boolean): void {
  const { watches } = set({ [list]: [PATH] }, node)
  const name = table === WatcherType.Data ? 'data' : 'child'
  same(watches.checkWatches(PATH, ME, table), expected, {
    given: [...draw(list, node), `does checkWatches find a ${name} watch?`],
  })
}

function draw(list: List, node: LastChanges | undefined): string[] {
  const now =
    node === undefined ? 'the znode does not exist' : `mzxid ${node.mzxid}, pzxid ${node.pzxid}`
  return [`the client has seen everything up to zxid ${SEEN}`, `${list}: ${PATH}; now ${now}`]
}
