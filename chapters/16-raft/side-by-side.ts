/** The runs of `scenes.ts` as tables, with Zab on the left and Raft on the right. */
import { plainStory } from '../support/story.ts'
import { formatMessage } from './messages.ts'
import { figure8, handover, type Outcome, playVotes } from './scenes.ts'

const crash = plainStory("ONE WRITE: s3 leads, and sells Ada's seat", async (narration) => {
  const { seed, show, heading, remark } = narration
  const zab = await handover('Zab', seed)
  const raft = await handover('Raft', seed)
  show(messages(zab.write, raft.write))

  heading('THE LEADER DIES with two open writes')
  remark('An entry in brackets is not committed. A server’s epoch is its currentEpoch.')
  show(logs(zab.openWrites, raft.openWrites))
  show(messages(zab.newLeader, raft.newLeader))

  heading('THE OLD LEADER RETURNS')
  show(messages(zab.oldLeader, raft.oldLeader))
  show(logs(zab.oldLeader, raft.oldLeader))
})

const powerCut = (moment: 'before' | 'after') =>
  plainStory(`FIGURE 8: the power fails ${moment} s1 has the number 3`, async (narration) => {
    const { seed, show, heading, fault } = narration
    const zab = await figure8('Zab', seed, moment)
    const raft = await figure8('Raft', seed, moment)
    fault("s3 writes Dan's sale to its own disk, and loses power.")
    fault('s2 wins with the vote of s1, and loses power before s1 gets its log.')
    fault("s3 returns, wins, and copies Dan's sale to s1. Then both lose power.")
    show(messages(zab.onMajority, raft.onMajority))
    show(logs(zab.onMajority, raft.onMajority))

    heading('s1 AND s2 RETURN, and after their election s3 does too')
    show(logs(zab.end, raft.end))
    const verdict = (run: typeof zab) => [`${run.end.leader} leads. Dan's sale was`, `${run.fate}.`]
    show(sideBySide(verdict(zab), verdict(raft)))
  })

const vote = plainStory("RAFT'S VOTE must survive a power cut", async ({ seed, fault, remark }) => {
  fault('s1 votes for s2, and both lose power. Then s1 restarts, and s3 asks for its vote.')
  // A power cut may spare a write that was not synced, so one run would prove little.
  let wrong = 0
  for (let i = 0n; i < 10n; i++) if (new Set(await playVotes(seed + i)).size === 1) wrong++
  if (wrong === 0) remark('In all 10 runs, s1 refuses until s3 tries the next term.')
  else remark(`In ${wrong} of 10 runs, s1 votes again: TWO LEADERS IN ONE TERM.`)
})

export const comparisons = [crash, powerCut('before'), powerCut('after'), vote]

function messages(zab: Outcome, raft: Outcome): string[] {
  const lines = (outcome: Outcome) =>
    outcome.messages.map(({ from, to, message }) => `${from}→${to} ${formatMessage(message)}`)
  return sideBySide(["Zab's messages", ...lines(zab)], ["Raft's messages", ...lines(raft)])
}

function logs(zab: Outcome, raft: Outcome): string[] {
  const format = (log: Outcome['logs'][number]) => {
    const entries = log.map(({ position, name, isCommitted }) =>
      isCommitted ? `${position} ${name}` : `(${position} ${name})`,
    )
    return entries.join('  ') || '·'
  }
  const left = zab.logs.map((log, i) => `s${i + 1} epoch ${zab.currentEpochs[i]}  ${format(log)}`)
  const right = raft.logs.map((log, i) => `s${i + 1}  ${format(log)}`)
  return sideBySide(["Zab's logs", ...left], ["Raft's logs", ...right])
}

function sideBySide(left: readonly string[], right: readonly string[]): string[] {
  return Array.from({ length: Math.max(left.length, right.length) }, (_, i) =>
    `  ${(left[i] ?? '').padEnd(44)}${right[i] ?? ''}`.trimEnd(),
  )
}
