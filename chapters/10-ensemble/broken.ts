/** The rules that `--broken` can remove in chapter 10. */
import type { BrokenRules } from '../support/broken.ts'

const FIRE =
  'for (const change of result.changes) for (const event of this.watches.fire(change)) ' +
  'this.notifyIfReadable(change, event, zxid)'
const ANSWER = 'if (isAnswered) this.answerWrite(request, transaction, result)'

export const broken: BrokenRules = {
  'any-request': {
    source: 'src/peer/roles/resumed-sessions.ts',
    edits: [['this.unsynced.add(sessionId)', '']],
    script: 'simulate --seeds 40 --faults move --minutes 0.2',
  },
  'forward-first': {
    source: 'src/pipeline/pipelines.ts',
    edits: [
      [
        '  submit(request: Request): readonly PipelineEffect[] {\n    ' +
          'this.committer.process(request)\n',
        '  submit(request: Request): readonly PipelineEffect[] {\n',
      ],
      [
        "if (needsQuorum(request) || isSync) this.out.push({ kind: 'forward', request })",
        "if (needsQuorum(request) || isSync) this.out.push({ kind: 'forward', " +
          'request })\n    this.committer.process(request)',
      ],
    ],
  },
  'answer-first': {
    source: 'src/pipeline/final-processor.ts',
    edits: [
      [`    ${FIRE}\n`, ''],
      [ANSWER, `${ANSWER}\n    ${FIRE}`],
    ],
    script: 'simulate --seeds 40',
  },
}
