/** What the reader has done, and the runs that this led to: each action can be undone, and two runs can be compared. */
import { useMemo, useState } from 'preact/hooks'
import { actionLabel, nameOf } from './branches.ts'
import { Books } from './logs.tsx'
import type { Lab } from './use-lab.ts'

export function Runs({
  lab,
  at,
  width,
}: {
  readonly lab: Lab
  readonly at: number
  readonly width: number
}) {
  const { takes, number, compare, undo } = lab
  const [isBeside, setBeside] = useState(false)
  const actions = takes[number]?.scene.actions ?? []
  const done = useMemo(
    () => (
      <p class="takes done" role="group" aria-label="What you did">
        {actions.map((action, i) => (
          <button
            type="button"
            key={actionLabel(action)}
            title="Undo it"
            aria-label={`Undo: ${actionLabel(action)}`}
            onClick={() => void undo(i)}
          >
            {actionLabel(action)} <span aria-hidden="true">✕</span>
          </button>
        ))}
      </p>
    ),
    [takes, number],
  )
  const other = takes[number === 0 ? takes.length - 1 : 0]
  if (takes.length < 2 && actions.length === 0)
    return (
      <p class="takes faint">
        If you change something, another run begins at this moment. You can undo the change, and
        compare the two runs.
      </p>
    )
  return (
    <>
      <p class="takes" role="group" aria-label="Runs that begin alike">
        {takes.length > 1 &&
          takes.map((one, i) => (
            <button
              type="button"
              key={`${i} ${nameOf(one)}`}
              aria-pressed={i === number}
              onClick={() => compare(i)}
            >
              {i + 1} · {nameOf(one)}
            </button>
          ))}
        {takes.length > 1 && (
          <label>
            <input
              type="checkbox"
              checked={isBeside}
              onChange={(event) => setBeside(event.currentTarget.checked)}
            />{' '}
            compare the logs
          </label>
        )}
      </p>
      {actions.length > 0 && done}
      {isBeside && other !== undefined && takes.length > 1 && (
        <div class="beside">
          <p class="faint">
            At the same moment of run {takes.indexOf(other) + 1}, {nameOf(other)}:
          </p>
          <Books show={other.show} at={at} width={width} />
        </div>
      )}
    </>
  )
}
