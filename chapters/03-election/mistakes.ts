/**
 * Elections with one rule missing. Each mistake rewrites incoming notifications, so that the rule
 * never applies.
 */
import type { Mistake } from '../support/election-world.ts'

/** No rounds: every vote of a LOOKING server counts in the current round, however old it is. */
export const withoutRounds: Mistake = (heard, { round }) => {
  const { notification } = heard
  return [
    notification.state === 'LOOKING'
      ? { ...heard, notification: { ...notification, electionEpoch: round } }
      : heard,
  ]
}

/** No confirmation by the leader: a follower's report counts as if the leader had sent it. */
export const hearsay: Mistake = (heard) => {
  const { notification } = heard
  if (notification.state !== 'FOLLOWING') return [heard]
  return [
    { ...heard, from: notification.leader, notification: { ...notification, state: 'LEADING' } },
    heard,
  ]
}
