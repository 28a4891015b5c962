/** Shows and edits the data of a znode. */
import { useMemo, useRef, useState } from 'preact/hooks'
import type { StatView } from '../protocol.ts'
import type { Act } from './api.ts'
import { Dialog } from './dialog.tsx'
import { decode, encode, FORMATS, type Format, textColumnOf } from './formats.ts'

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
  const fallback = 'Text' in views ? 'Text' : 'Hex'
  const format = draft?.format ?? (chosen in views ? chosen : fallback)
  const current = useMemo(() => views[format]?.() ?? '', [views, format])
  // A text area turns each CR into LF, so saving would change lines that the user has not touched.
  const hasCarriageReturn = draft === undefined && current.includes('\r')
  const canSave = draft !== undefined && !draft.isSaved
  const shown = draft?.text ?? current
  const column = useRef<HTMLPreElement>(null)
  const characters = useMemo(() => format === 'Hex' && textColumnOf(shown), [format, shown])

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
        {canSave && <Discard path={path} onDiscard={discard} />}
        <button type="button" class="primary" disabled={!canSave || isStale} onClick={save}>
          Save
        </button>
      </div>
      <div class={format === 'Hex' ? 'data hex' : 'data'}>
        <textarea
          aria-labelledby="data-title"
          spellcheck={false}
          placeholder={base64 === null ? 'null' : 'empty'}
          readOnly={hasCarriageReturn || draft?.isSaved === true}
          value={shown}
          onInput={(event) => edit(event.currentTarget.value)}
          onScroll={(event) => column.current?.scrollTo(0, event.currentTarget.scrollTop)}
        />
        {characters !== false && <pre ref={column}>{characters}</pre>}
      </div>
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

interface DiscardProps {
  readonly path: string
  readonly onDiscard: () => void
}

/** The unsaved text of a znode that has been deleted, or that the user may no longer read. */
export function OrphanedDraft({ text, ...discard }: DiscardProps & { readonly text: string }) {
  return (
    <section aria-labelledby="data-title">
      <div class="bar">
        <h3 id="data-title">Your unsaved text</h3>
        <span class="spacer" />
        <Discard {...discard} />
      </div>
      <textarea aria-labelledby="data-title" readOnly value={text} />
    </section>
  )
}

function Discard({ path, onDiscard }: DiscardProps) {
  const [isAsking, setAsking] = useState(false)
  const discard = async () => {
    onDiscard()
    return { ok: true, message: '' }
  }

  return (
    <>
      <button type="button" onClick={() => setAsking(true)}>
        Discard…
      </button>
      {isAsking && (
        <Dialog
          title={`Discard your changes to ${path}?`}
          verb="Discard"
          isDangerous
          onSubmit={discard}
          onClose={() => setAsking(false)}
        >
          <p>You cannot get the text back.</p>
        </Dialog>
      )}
    </>
  )
}
