// Three servers elect the one with the best log. Run it with: npx tsx chapters/layers/election.ts
import { createElection, type ElectionEvent, stepElection } from '../../src/election/index.ts'
import { parseConfiguration } from '../../src/quorum/index.ts'

const now = { elapsed: 0, wall: 0 }
const configuration = parseConfiguration('server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2')
const servers = [1n, 2n, 3n].map((myid) =>
  createElection({ myid, learnerType: 'participant', configuration }),
)
const undecided = new Set(servers.map(({ myid }) => myid))

/** Delivers these events, and then the votes that they cause, until no vote is in flight. */
function deliver(...inFlight: [to: bigint, event: ElectionEvent][]): void {
  for (const [sid, event] of inFlight) {
    for (const effect of stepElection(servers[Number(sid) - 1]!, event, now)) {
      if (effect.kind === 'elected') {
        undecided.delete(sid)
        console.log(`s${sid} is ${effect.state}, and its leader is s${effect.vote.leader}`)
      }
      if (effect.kind !== 'sendNotification') continue

      const { to, notification } = effect
      inFlight.push([to, { kind: 'notification', from: sid, notification }])
    }
  }
}

deliver(
  [1n, { kind: 'lookForLeader', leader: 1n, peerEpoch: 1n, zxid: 0x100000004n }],
  [2n, { kind: 'lookForLeader', leader: 2n, peerEpoch: 1n, zxid: 0x100000005n }],
  [3n, { kind: 'lookForLeader', leader: 3n, peerEpoch: 1n, zxid: 0x100000003n }],
)

// Each server waits 200 ms for a better vote, and none comes.
for (const { myid } of servers)
  deliver([myid, { kind: 'timeout', timer: 'finalizeWait', delivered: true }])

for (const sid of undecided) console.log(`s${sid} has no leader`)

// Output:
// s1 is FOLLOWING, and its leader is s2
// s2 is LEADING, and its leader is s2
// s3 is FOLLOWING, and its leader is s2
