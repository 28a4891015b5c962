/** What the reader has selected on the stage. */
export type Selection =
  | { readonly kind: 'host'; readonly host: string }
  | { readonly kind: 'link'; readonly from: string; readonly to: string }
  | { readonly kind: 'packet'; readonly id: number }

export type Select = (selection: Selection | null) => void

/** Makes an SVG element behave like a button. Without a label, its text is its name. */
export function asButton(label: string | undefined, isInTabOrder: boolean, onClick: () => void) {
  return {
    role: 'button',
    tabindex: isInTabOrder ? 0 : -1,
    'aria-label': label,
    onClick,
    onKeyDown(event: KeyboardEvent) {
      if (event.key !== 'Enter' && event.key !== ' ') return
      event.preventDefault()
      event.stopPropagation()
      onClick()
    },
  } as const
}
