/** The rules that `--broken` can remove in chapter 11. */
import type { BrokenRules } from '../support/broken.ts'

export const broken: BrokenRules = {
  'leads-on': {
    source: 'src/zab/leader.ts',
    edits: [['return configuration.verifier.containsQuorum(synced)', 'return true']],
  },
  half: {
    source: 'src/quorum/majority.ts',
    edits: [['Math.floor(votingMembers.size / 2)', 'Math.floor((votingMembers.size - 1) / 2)']],
  },
  'new-alone': {
    source: 'src/zab/reconfiguration.ts',
    edits: [
      [
        'state.quorums = [state.settings.configuration.verifier, configuration.verifier]',
        'state.quorums = [configuration.verifier]',
      ],
    ],
  },
  'takes-writes': {
    source: 'src/peer/roles/read-only.ts',
    edits: [['return isWrite(type) || type === OpCode.sync', 'return type === OpCode.sync']],
  },
}
