/**
 * Keeps what the reader has typed in the browser's storage, where the code pane writes it and each
 * lab of the site reads it. Edits are never a part of an address.
 */
import type { Edit, Edits } from '../world/edits.ts'

/** The edits that scenes do not run, and that the pane offers. By their file, the latest first. */
export type SetAside = Readonly<Record<string, readonly Edit[]>>

/** What a page of the website offers to the labs in its frames. */
interface EditingPage {
  /** Takes in what applies only to this page: a "Try it", or the solution of an exercise. */
  editsToRun(stored: Edits): Edits
  reset(paths: readonly string[]): void
}

declare global {
  interface Window {
    editingPage?: EditingPage
  }
}

const CHANNEL = 'zookeeper-edits'
const APPLIED = `${CHANNEL}-applied`
const SET_ASIDE = `${CHANNEL}-set-aside`

/** The page that frames this lab, or whose figure has opened it. */
function editingPage(): EditingPage | undefined {
  try {
    return (window.opener ?? window).parent?.editingPage
  } catch {
    // That page belongs to another site.
    return undefined
  }
}

/**
 * Empty if the browser forbids storage.
 * @public The website's code pane calls it.
 */
export function readStored<Value>(key: string): Record<string, Value> {
  try {
    return JSON.parse(localStorage.getItem(key) ?? '{}') ?? {}
  } catch {
    return {}
  }
}

/** @public The website's code pane calls it. */
export function readEdits(): Edits {
  // Version 0.4.0 also stored the changes of "Try it".
  const all = Object.entries(readStored<Edit>(APPLIED))
  return Object.fromEntries(all.filter(([, edit]) => !('isSuggested' in edit)))
}

/** @public The website's code pane calls it. */
export function readSetAside(): SetAside {
  // Version 0.4.0 stored one edit for each file.
  const all = Object.entries(readStored<Edit | Edit[]>(SET_ASIDE))
  return Object.fromEntries(all.map(([path, edits]) => [path, [edits].flat()]))
}

/**
 * Throws if the storage is forbidden or full.
 * @public The website's code pane calls it.
 */
export function writeEdits(edits: Edits): void {
  localStorage.setItem(APPLIED, JSON.stringify(edits))
}

/** @public The website's code pane calls it. */
export function writeSetAside(edits: SetAside): void {
  localStorage.setItem(SET_ASIDE, JSON.stringify(edits))
}

/**
 * Stores `edits`, with those of these files set aside. If it throws, no edit is lost.
 * @public The website's code pane calls it.
 */
export function setAside(edits: Edits, paths: readonly string[]): void {
  const earlier = { ...readSetAside() }
  const applied = { ...edits }
  for (const [path, edit] of Object.entries(edits)) {
    if (!paths.includes(path)) continue
    const others = earlier[path]?.filter(({ text }) => text !== edit.text) ?? []
    earlier[path] = [edit, ...others]
    delete applied[path]
  }

  writeSetAside(earlier)
  writeEdits(applied)
}

export function editsToRun(stored = readEdits()): Edits {
  return editingPage()?.editsToRun(stored) ?? stored
}

/** Makes all labs run the book's version of these files. */
export function resetEdits(paths: readonly string[]): void {
  const page = editingPage()
  if (page === undefined) {
    setAside(readEdits(), paths)
    requestRun()
  } else page.reset(paths)
}

/**
 * Makes the labs in all frames and tabs run their edits. Typing alone must not do that.
 * @public The website's code pane calls it.
 */
export function requestRun(): void {
  const channel = new BroadcastChannel(CHANNEL)
  // Another tab may see the message before it sees the storage change.
  channel.postMessage(readEdits())
  channel.close()
}

/** Returns the function that stops listening. */
export function onRunRequest(listener: (edits: Edits) => void): () => void {
  const channel = new BroadcastChannel(CHANNEL)
  channel.addEventListener('message', ({ data }) => listener(editsToRun(data)))
  return () => channel.close()
}
