import type { Exercise } from '../support/exercise.ts'

export const exercise: Exercise = {
  name: 'fuzzy-replay',
  source: 'src/tree/data-tree.ts',
  cut: ['DataTree.createNode', 'DataTree.deleteNode', 'DataTree.setData'],
  worlds: [{ faults: 'crash,slowDisk', interval: 1000, minutes: 0.5, seeds: 3 }],
}
