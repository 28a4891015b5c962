/** Beside a run of the student's own program: its verdict, and the choice of another check. */
import type { Branch } from './branches.ts'
import type { Lab } from './use-lab.ts'

export function OwnRun({ lab, branch }: { readonly lab: Lab; readonly branch: Branch }) {
  const { scene, playback } = branch
  const { own, violations } = playback.run
  if (own === null) return null

  const [violation] = violations
  const stages = [...new Set(own.checks.map(({ stage }) => stage))]
  const showFailure = (at: number) => {
    lab.clock.play(false)
    lab.clock.seek(playback.beatAt(at))
  }

  return (
    <section class="own-run" aria-label="The graded program">
      <select
        aria-label="Check"
        value={scene.variant}
        onChange={(event) => void lab.open({ ...scene, variant: event.currentTarget.value })}
      >
        {stages.map((stage) => (
          <optgroup key={stage} label={`Stage ${stage}`}>
            {own.checks
              .filter((check) => check.stage === stage)
              .map(({ name }) => (
                <option key={name}>{name}</option>
              ))}
          </optgroup>
        ))}
      </select>
      <p>
        The program of stage {own.stage} <b>{violation ? 'fails' : 'passes'}</b> this run.{' '}
        {violation && (
          <button type="button" onClick={() => showFailure(violation.at)}>
            Go to the failure
          </button>
        )}
      </p>
    </section>
  )
}
