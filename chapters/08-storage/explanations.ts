/** The sentences of chapter 08's first story that depend on how the run went. */
import type { SimulatedServer } from '../../src/simulator/index.ts'

/** What has become of Ben's sale, which ended with `outcome`, after the servers `down` failed. */
export function recovery(
  leader: SimulatedServer,
  down: readonly SimulatedServer[],
  outcome: string,
  seat = '/seat-2',
): string {
  const winner = down.includes(leader)
    ? 'The running servers rebuild their trees from their logs, and elect the longest of these ' +
      `logs: ${leader} leads.`
    : `${leader} leads.`

  const reason =
    leader.dataOf(seat) === null
      ? 'Its log lacks Ben’s sale'
      : 'A leader commits its whole log, and this one has Ben’s sale'
  return `${winner} ${reason}, which had ended with ${outcome}.`
}
