import type { Exercise } from '../support/exercise.ts'

export const exercise: Exercise = {
  name: 'follower',
  source: 'src/zab/learner-broadcast.ts',
  cut: ['logProposal', 'onCommit', 'ackFlushed', 'nextTransaction'],
  worlds: ['slow-follower.txt', 'during-a-flush.txt'],
}
