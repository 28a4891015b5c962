/** Says that a run is not the book's own: which of the reader's edits it has run. */
import type { EditedFiles } from '../world/edits.ts'
import { openCode } from './code-request.ts'
import { resetEdits } from './stored-edits.ts'
import { solutionPath } from './worker-client.ts'

export function Edited({ applied, outdated }: EditedFiles) {
  if (applied.length + outdated.length === 0) return null
  const solution = solutionPath()
  if (solution !== undefined) return <p class="edited">This run has your solution, {solution}.</p>

  return (
    <p class="edited">
      {applied.length > 0 && <>This run has your changes to {linksTo(applied)}. </>}
      {outdated.length > 0 && (
        <>Your changes to {linksTo(outdated)} are not applied: the book has a newer version. </>
      )}
      <button
        type="button"
        title="The code pane keeps what you have typed"
        onClick={() => resetEdits([...applied, ...outdated])}
      >
        Reset
      </button>
    </p>
  )
}

function linksTo(paths: readonly string[]) {
  return paths.map((path, i) => (
    <>
      {i > 0 && ', '}
      <a href={`../code/${path}.html#L1`} onClick={openCode}>
        {path}
      </a>
    </>
  ))
}
