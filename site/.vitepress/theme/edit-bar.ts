/** The buttons above the editor, and the offer of an edit that was set aside. */
import { h } from 'vue'
import type { Edits } from '../../../lab/world/edits.ts'
import { show } from './code-address.ts'
import { action, download, Offer, runButton } from './controls.ts'
import { change, discard, edits, notice, reset } from './edits.ts'
import { runAgain } from './trial.ts'

interface BarActions {
  readonly run: () => void
  /** Keeps the editor open, although its file is about to be unchanged. */
  readonly stay: () => void
}

export function editBar(path: string, { run, stay }: BarActions) {
  const changed = Object.keys(edits.applied)
  const others = changed.filter((one) => one !== path)
  const resetting = (paths: readonly string[]) => () => {
    stay()
    reset(paths)
    runAgain()
  }
  const link = (other: string) =>
    h(
      'button',
      { type: 'button', class: 'place', onClick: () => show({ path: other, first: 1, last: 1 }) },
      other,
    )
  return h('div', { class: 'edit-bar' }, [
    runButton(run),
    action('Reset', resetting([path]), path in edits.applied),
    action('Reset all', resetting(changed), changed.length > 0),
    action('Copy as patch', () => copy(edits.applied), changed.length > 0),
    others.length > 0 && h('span', ['Also changed: ', others.map(link)]),
  ])
}

export function offer(path: string, base: string) {
  return h(Offer, {
    versions: edits.setAside[path] ?? [],
    base,
    replace: (text) => reset([path]) && change(path, base, text),
    save: { label: 'Copy', act: (edit) => copy({ [path]: edit }) },
    discard: (edit) => discard(path, edit),
  })
}

/** The clipboard needs HTTPS or this machine. Elsewhere, the patch is a download. */
async function copy(some: Edits): Promise<void> {
  const patch = (await import('./patch.ts')).patchOf(some)
  try {
    await navigator.clipboard.writeText(patch)
    notice.value = 'Copied. Save it as my.patch in your clone, and type: git apply my.patch'
  } catch {
    download('my.patch', patch)
    notice.value = 'Downloaded. Move my.patch to your clone, and type: git apply my.patch'
  }
}
