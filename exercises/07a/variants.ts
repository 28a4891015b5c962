import type { RightSolution, WrongSolution } from '../support/exercise.ts'

const CHILD = "return node.pzxid > seen ? 'NodeChildrenChanged' : null"
const DATA = "return node.mzxid > seen ? 'NodeDataChanged' : null"

export const wrong: readonly WrongSolution[] = [
  {
    name: 'mzxid-for-children',
    tempts:
      'mzxid is "when it was last modified". ' +
      'A new child does not modify its parent’s data (ZOOKEEPER-1412).',
    caughtBy:
      'a child watch reports NodeChildrenChanged if the list of children changed while the client was disconnected',
    edits: [[CHILD, CHILD.replace('pzxid', 'mzxid')]],
  },
  {
    name: 'pzxid-for-data',
    tempts: 'You might think that pzxid records the last change of any kind to the znode.',
    caughtBy:
      'a data watch reports NodeDataChanged if data was written while the client was disconnected',
    edits: [[DATA, DATA.replace('mzxid', 'pzxid')]],
    visibleIn: 'random worlds',
  },
  {
    name: 'at-or-after',
    tempts:
      'You treat the last zxid that the client saw as the first one that it missed. ' +
      'So an event is sent twice (ZOOKEEPER-1667).',
    caughtBy: 'a data watch reports nothing if the client has already seen the latest data',
    edits: [[DATA, DATA.replace('>', '>=')]],
  },
  {
    name: 'children-at-or-after',
    tempts: 'You make the same off-by-one mistake for the list of children.',
    caughtBy:
      'a child watch reports nothing if the client has already seen the latest list of children',
    edits: [[CHILD, CHILD.replace('>', '>=')]],
  },
  {
    name: 'exists-compares-too',
    tempts:
      'The lists look alike, so you compare mzxid here too. ' +
      'If the client has seen a later zxid, it never hears of the creation.',
    caughtBy:
      'a watch in `existWatches` reports NodeCreated if the znode now exists, regardless of when the znode was created',
    edits: [
      [
        'if (lookup(path) === undefined) this.addData(path, watcher)',
        'if ((lookup(path)?.mzxid ?? 0n) <= lists.relativeZxid) this.addData(path, watcher)',
      ],
    ],
  },
  {
    name: 'deletion-not-told',
    tempts:
      'A deleted znode has no zxid to compare, so you send no event. ' +
      'The client waits forever for a seat that is free.',
    caughtBy: 'data watches and child watches report NodeDeleted if the znode is gone',
    edits: [
      [
        `if (node === undefined) return 'NodeDeleted'\n  ${DATA}`,
        `if (node === undefined) return null\n  ${DATA}`,
      ],
    ],
  },
  {
    name: 'told-and-set-again',
    tempts:
      'Setting the watch before you check the znode avoids a gap. ' +
      'But a standard watch is used up when it reports a change.',
    caughtBy: 'a standard watch is set again only if it has no missed change to report',
    edits: [
      [
        'if (missed === null) this.addData(path, watcher)\n      else events.push',
        'this.addData(path, watcher)\n      if (missed !== null) events.push',
      ],
    ],
    visibleIn: 'random worlds',
  },
  {
    name: 'exists-in-the-child-table',
    tempts:
      'Creating a node changes a list of children, so the watch for it seems to belong there.',
    caughtBy: 'a standard watch is set again only if it has no missed change to report',
    edits: [
      [
        'if (lookup(path) === undefined) this.addData(path, watcher)',
        'if (lookup(path) === undefined) this.addChild(path, watcher)',
      ],
    ],
    visibleIn: 'random worlds',
  },
  {
    name: 'persistent-forgotten',
    tempts:
      'Persistent watches were added in 3.6. ' +
      'If you forget them here, everything works until the first reconnect.',
    caughtBy: 'persistent watches are set again, but they do not report missed changes',
    edits: [
      [
        "for (const path of lists.persistentWatches) this.addWatch(path, watcher, 'PERSISTENT')\n",
        '',
      ],
    ],
  },
  {
    name: 'recursive-like-the-others',
    tempts:
      'Both kinds are persistent, ' +
      'so it is easy to forget that one of them also covers the znodes below.',
    caughtBy: 'persistent watches are set again, but they do not report missed changes',
    edits: [
      [
        "this.addWatch(path, watcher, 'PERSISTENT_RECURSIVE')",
        "this.addWatch(path, watcher, 'PERSISTENT')",
      ],
    ],
  },
]

export const right: readonly RightSolution[] = [
  {
    name: 'one-loop-over-a-table',
    how:
      'The three lists are rows of a table: what each of them may have missed, ' +
      'and where its watches are registered.',
    bodies: {
      'Watches.setWatches': `
        const { relativeZxid: seen } = lists
        const rows = [
          {
            paths: lists.dataWatches,
            missed: (path: string) => missedByData(lookup(path), seen),
            keep: (path: string) => this.addData(path, watcher),
          },
          {
            paths: lists.existWatches,
            missed: (path: string): WatchEventType | null =>
              lookup(path) ? 'NodeCreated' : null,
            keep: (path: string) => this.addData(path, watcher),
          },
          {
            paths: lists.childWatches,
            missed: (path: string) => missedByChild(lookup(path), seen),
            keep: (path: string) => this.addChild(path, watcher),
          },
        ]
        const events: WatchEvent[] = []
        for (const { paths, missed, keep } of rows) {
          for (const path of paths) {
            const type = missed(path)
            if (type !== null) events.push({ watcher, type, path })
            else keep(path)
          }
        }
        for (const path of lists.persistentRecursiveWatches)
          this.addWatch(path, watcher, 'PERSISTENT_RECURSIVE')
        for (const path of lists.persistentWatches) this.addWatch(path, watcher, 'PERSISTENT')
        return events`,
    },
  },
  {
    name: 'nothing-happened-first',
    how: 'The two small functions first check whether nothing has happened.',
    bodies: {
      missedByData:
        'if (node !== undefined && node.mzxid <= seen) return null\nreturn node ? ' +
        "'NodeDataChanged' : 'NodeDeleted'",
      missedByChild:
        'if (node !== undefined && node.pzxid <= seen) return null\nreturn node ? ' +
        "'NodeChildrenChanged' : 'NodeDeleted'",
    },
  },
]
