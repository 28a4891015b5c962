/** The reader's actions and the branches that they started, with undo and comparison. */
import { actionLabel, nameOf } from './branches.ts'
import type { Lab } from './use-lab.ts'

interface RunsProps {
  readonly lab: Lab
  readonly isComparing: boolean
  readonly setComparing: (isComparing: boolean) => void
}

export function Runs({
  lab: { branches, number, compare, undo },
  isComparing,
  setComparing,
}: RunsProps) {
  const actions = branches[number]?.scene.actions ?? []
  if (branches.length < 2 && actions.length === 0) return null
  return (
    <div class="runs">
      <p class="done" role="group" aria-label="What you did">
        {actions.map((action, i) => (
          <button
            type="button"
            key={actionLabel(action)}
            title="Undo"
            aria-label={`Undo: ${actionLabel(action)}`}
            onClick={() => void undo(i)}
          >
            {actionLabel(action)}
          </button>
        ))}
      </p>
      {branches.length > 1 && (
        <p role="group" aria-label="Branches">
          {branches.map((one, i) => (
            <button
              type="button"
              key={`${i} ${nameOf(one)}`}
              aria-pressed={i === number}
              onClick={() => compare(i)}
            >
              {i + 1} · {nameOf(one)}
            </button>
          ))}
          <label>
            <input
              type="checkbox"
              checked={isComparing}
              onChange={(event) => setComparing(event.currentTarget.checked)}
            />{' '}
            compare side by side
          </label>
        </p>
      )}
    </div>
  )
}
