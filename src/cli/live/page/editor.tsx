/** Shows and edits the data of a znode. */
import { useMemo, useState } from 'preact/hooks'
import type { StatView } from '../protocol.ts'
import type { Act } from './api.ts'
import { decode, encode, FORMATS, type Format } from './formats.ts'

/** An edit that has not been saved, or whose update has not arrived yet. */
export interface Draft {
  readonly text: string
  readonly format: Format
  /** The Stat of the data that the user began to edit. */
  readonly base: StatView
  readonly isSaved: boolean
}

interface EditorProps {
  readonly path: string
  readonly stat: StatView
  readonly base64: string | null
  readonly isStale: boolean
  readonly draft: Draft | undefined
  readonly setDraft: (draft: Draft | undefined) => void
  readonly act: Act
}

export function Editor({ path, stat, base64, isStale, draft: stored, setDraft, act }: EditorProps) {
  const [chosen, setChosen] = useState<Format>('Text')
  const [error, setError] = useState('')
  const hasChanged = stored !== undefined && stored.base.mzxid !== stat.mzxid
  const draft = stored?.isSaved && hasChanged ? undefined : stored
  const views = useMemo(() => decode(base64 ?? ''), [base64])
  const format = draft?.format ?? (chosen in views ? chosen : 'Text' in views ? 'Text' : 'Hex')
  const current = useMemo(() => views[format]?.() ?? '', [views, format])
  // A text area turns each CR into LF, so saving would change lines that the user has not touched.
  const hasCarriageReturn = draft === undefined && current.includes('\r')
  const canSave = draft !== undefined && !draft.isSaved

  const edit = (text: string) => {
    setError('')
    setDraft({ text, format, base: draft?.base ?? stat, isSaved: false })
  }
  const discard = () => {
    setError('')
    setDraft(undefined)
  }
  const save = async () => {
    if (draft === undefined) return
    const encoded = encode(draft.text, format)
    if ('error' in encoded) return setError(encoded.error)
    const { version, czxid } = draft.base
    setDraft({ ...draft, isSaved: true })
    const { ok } = await act({ do: 'set', path, version, czxid, ...encoded })
    if (!ok) setDraft(draft)
  }

  return (
    <section aria-labelledby="data-title">
      <div class="bar">
        <h3 id="data-title">Data</h3>
        {FORMATS.map((each) => (
          <button
            key={each}
            type="button"
            class="tab"
            aria-pressed={each === format}
            disabled={each !== format && (draft !== undefined || !(each in views))}
            onClick={() => setChosen(each)}
          >
            {each}
          </button>
        ))}
        <span class="spacer" />
        {canSave && (
          <button type="button" onClick={discard}>
            Discard
          </button>
        )}
        <button type="button" class="primary" disabled={!canSave || isStale} onClick={save}>
          Save
        </button>
      </div>
      <textarea
        aria-labelledby="data-title"
        spellcheck={false}
        placeholder={base64 === null ? 'null' : 'empty'}
        readOnly={hasCarriageReturn || draft?.isSaved === true}
        value={draft?.text ?? current}
        onInput={(event) => edit(event.currentTarget.value)}
      />
      {hasCarriageReturn && (
        <p class="note">This text contains carriage returns. To keep them, edit it as hex.</p>
      )}
      {canSave && hasChanged && (
        <p role="alert" class="error">
          Another client has written this znode since you began to edit. Copy your text, and press
          Discard to see the new data.
        </p>
      )}
      {error !== '' && (
        <p role="alert" class="error">
          {error}
        </p>
      )}
    </section>
  )
}
