/** The whole page: the session, the servers, the tree and the selected znode. */
import { useEffect, useState } from 'preact/hooks'
import { type Act, type Outcome, send, useLive } from './api.ts'
import type { Draft } from './editor.tsx'
import { Header } from './header.tsx'
import { lineageOf, pathInAddress, visible } from './paths.ts'
import { Servers } from './servers.tsx'
import { type Expanded, type FolderOptions, Tree } from './tree.tsx'
import { Znode } from './znode.tsx'

export function App() {
  const [selected, setSelected] = useState(pathInAddress)
  const [expanded, setExpanded] = useState<Expanded>(() => expandTo(new Map(), selected))
  // Unsaved edits are kept by path, so that a look at another znode loses nothing.
  const [drafts, setDrafts] = useState<ReadonlyMap<string, Draft>>(new Map())
  const [outcome, setOutcome] = useState<Outcome | null>(null)

  useEffect(() => {
    const onHashChange = () => {
      const path = pathInAddress()
      setSelected(path)
      setExpanded((old) => expandTo(old, path))
    }
    addEventListener('hashchange', onHashChange)
    return () => removeEventListener('hashchange', onHashChange)
  }, [])

  const folders = [...expanded]
    .filter(([path]) => lineageOf(path).every((ancestor) => expanded.has(ancestor)))
    .map(([path, options]) => ({ path, ...options }))
  const live = useLive({ selected, folders })
  const isStale = live.isOffline || live.session?.status === 'connecting'

  const act: Act = async (action) => {
    const result = await send(action)
    setOutcome(result)
    return result
  }
  const setFolder = (path: string, options: FolderOptions | undefined) =>
    setExpanded((old) => withEntry(old, path, options))

  return (
    <>
      <Header session={live.session} isOffline={live.isOffline} act={act} />
      <main>
        <Servers act={act} />
        <nav aria-label="Znodes" class="pane">
          <Tree
            selected={selected}
            expanded={expanded}
            folders={live.folders}
            setFolder={setFolder}
          />
        </nav>
        <Znode
          key={selected}
          path={selected}
          // Until the update arrives, `live` still has the znode that was selected before.
          znode={live.znode?.path === selected ? live.znode : undefined}
          isStale={isStale}
          user={live.session?.user ?? null}
          draft={drafts.get(selected)}
          setDraft={(draft) => setDrafts((old) => withEntry(old, selected, draft))}
          act={act}
        />
      </main>
      <footer>
        <output class={outcome?.ok === false ? 'error' : ''}>
          {visible(outcome?.message ?? '')}
        </output>
      </footer>
    </>
  )
}

function expandTo(expanded: Expanded, path: string): Expanded {
  const closed = lineageOf(path).filter((each) => !expanded.has(each))
  return new Map<string, FolderOptions>([
    ...expanded,
    ...closed.map((each) => [each, { filter: '' }] as const),
  ])
}

/** A copy of the map with this entry, or without it if `value` is undefined. */
function withEntry<T>(map: ReadonlyMap<string, T>, key: string, value: T | undefined) {
  const copy = new Map(map)
  if (value === undefined) copy.delete(key)
  else copy.set(key, value)
  return copy
}
