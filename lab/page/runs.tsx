/** The reader's actions and the branches that they started, with undo and comparison. */
import { useMemo, useState } from 'preact/hooks'
import { actionLabel, nameOf } from './branches.ts'
import { MemoizedLogs } from './logs.tsx'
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
  const { branches, number, compare, undo } = lab
  const [isBeside, setBeside] = useState(false)
  const actions = branches[number]?.scene.actions ?? []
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
    [branches, number],
  )
  const other = branches[number === 0 ? branches.length - 1 : 0]
  if (branches.length < 2 && actions.length === 0)
    return (
      <p class="takes faint">
        If you change something, another run begins at this moment. You can undo the change, and
        compare the two runs.
      </p>
    )
  return (
    <>
      <p class="takes" role="group" aria-label="Runs that begin alike">
        {branches.length > 1 &&
          branches.map((one, i) => (
            <button
              type="button"
              key={`${i} ${nameOf(one)}`}
              aria-pressed={i === number}
              onClick={() => compare(i)}
            >
              {i + 1} · {nameOf(one)}
            </button>
          ))}
        {branches.length > 1 && (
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
      {isBeside && other !== undefined && branches.length > 1 && (
        <div class="beside">
          <p class="faint">
            At the same moment of run {branches.indexOf(other) + 1}, {nameOf(other)}:
          </p>
          <MemoizedLogs playback={other.playback} at={at} width={width} />
        </div>
      )}
    </>
  )
}
