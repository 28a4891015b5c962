/** A modal form. */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Outcome } from './api.ts'
import { visible } from './paths.ts'

interface DialogProps {
  readonly title: string
  /** The label of the button that submits the form. */
  readonly verb: string
  readonly isDangerous?: boolean
  /** The dialog closes after a success, and shows the message of a failure. */
  readonly onSubmit: (field: (name: string) => string) => Promise<Outcome>
  readonly onClose: () => void
  readonly children: ComponentChildren
}

export function Dialog({ title, verb, isDangerous, onSubmit, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const [error, setError] = useState('')
  const [isBusy, setBusy] = useState(false)
  useLayoutEffect(() => dialog.current?.showModal(), [])

  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    const form = new FormData(event.target as HTMLFormElement)
    setBusy(true)
    const { ok, message } = await onSubmit((name) => String(form.get(name) ?? ''))
    setBusy(false)
    if (ok) dialog.current?.close()
    else setError(message)
  }

  return (
    <dialog ref={dialog} aria-labelledby="dialog-title" onClose={onClose}>
      <form onSubmit={submit}>
        <h2 id="dialog-title">{visible(title)}</h2>
        {children}
        {error !== '' && (
          <p role="alert" class="error">
            {visible(error)}
          </p>
        )}
        {/* Cancel comes first: it has the focus in a dialog without fields. */}
        <p class="buttons">
          <button type="button" onClick={() => dialog.current?.close()}>
            Cancel
          </button>
          <button type="submit" class={isDangerous ? 'danger' : 'primary'} disabled={isBusy}>
            {verb}
          </button>
        </p>
      </form>
    </dialog>
  )
}
