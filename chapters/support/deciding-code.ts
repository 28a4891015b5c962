/** The code that a story's sentence can name. The lab links to it while it shows the sentence. */

/** A file, and in a long function the beginning of the statement that decides. */
export type CodeLocation = readonly [path: string, statement?: string]

/** By the name of the function. */
export const DECIDING_CODE = {
  admits: ['src/recipes/rules/admit.ts'],
  advanceCommit: ['chapters/16-raft/server/leader.ts'],
  becomeActive: ['chapters/12-in-the-wild/hdfs.ts'],
  commit: ['src/pipeline/commit-processor.ts'],
  containsQuorum: ['src/quorum/majority.ts'],
  exclusive: ['src/recipes/rules/turn.ts'],
  getData: ['src/pipeline/reads.ts'],
  missedByData: ['src/watches/watch-tables.ts'],
  nextVersion: ['src/pipeline/prep/context.ts'],
  onAppendEntries: ['chapters/16-raft/server/follower.ts'],
  onDisk: ['src/storage/log-writer.ts'],
  prepareCreate: ['src/pipeline/prep/create.ts', 'const path ='],
  process: ['src/pipeline/commit-processor.ts'],
  supersedes: ['src/election/supersedes.ts'],
  syncAnswered: ['src/pipeline/commit-processor.ts'],
  touchSession: ['src/sessions/session-tracker.ts'],
  triggerHere: ['src/watches/watch-manager.ts'],
  update: ['src/sessions/expiry-queue.ts'],
  valueToPropose: ['src/paxos/proposer.ts'],
} satisfies Record<string, CodeLocation>

/** `narrated` stands for the decisions that the servers have reported since the last sentence. */
export type DecidingCode = keyof typeof DECIDING_CODE | 'narrated'
