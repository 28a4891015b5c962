/** The tree of znodes. A long list of children has a filter and pages. */
import { useEffect, useRef } from 'preact/hooks'
import type { FolderUpdate } from '../protocol.ts'
import { childOf, count, hashOf, visible } from './paths.ts'

/** A list with more children than this gets a filter. */
const FILTER_THRESHOLD = 20

export interface FolderOptions {
  readonly filter: string
  readonly page?: number
}

/** The expanded znodes, by path. */
export type Expanded = ReadonlyMap<string, FolderOptions>

interface TreeProps {
  readonly selected: string
  readonly expanded: Expanded
  readonly folders: ReadonlyMap<string, FolderUpdate>
  /** Undefined collapses the znode. */
  readonly setFolder: (path: string, options: FolderOptions | undefined) => void
}

export function Tree(tree: TreeProps) {
  return (
    <ul>
      <Branch path="/" name="/" tree={tree} />
    </ul>
  )
}

interface BranchProps {
  readonly path: string
  readonly name: string
  readonly tree: TreeProps
}

function Branch({ path, name, tree }: BranchProps) {
  const options = tree.expanded.get(path)
  const folder = options && tree.folders.get(path)
  const isSelected = path === tree.selected

  const link = useRef<HTMLAnchorElement>(null)
  useEffect(() => {
    if (isSelected) link.current?.scrollIntoView({ block: 'nearest' })
  }, [isSelected])

  return (
    <li>
      <div class="row">
        <button
          type="button"
          class={folder?.total === 0 && folder.error === undefined ? 'toggle leaf' : 'toggle'}
          aria-label={`Children of ${visible(name)}`}
          aria-expanded={options !== undefined}
          onClick={() => tree.setFolder(path, options === undefined ? { filter: '' } : undefined)}
        />
        <a ref={link} href={hashOf(path)} aria-current={isSelected ? 'true' : undefined}>
          {visible(name)}
        </a>
        {folder !== undefined && folder.total > 0 && (
          <span class="note">{folder.total.toLocaleString('en')}</span>
        )}
      </div>
      {options && folder && <Children folder={folder} options={options} tree={tree} />}
    </li>
  )
}

interface ChildrenProps {
  readonly folder: FolderUpdate
  readonly options: FolderOptions
  readonly tree: TreeProps
}

function Children({ folder, options, tree }: ChildrenProps) {
  const { path, names, total, matching, page, pages, error } = folder
  const { filter } = options
  const turnTo = (next: number) => tree.setFolder(path, { filter, page: next })

  return (
    <div class="children">
      {error !== undefined && <p class="note">{visible(error)}</p>}
      {(total > FILTER_THRESHOLD || filter !== '') && (
        <div class="paging">
          <input
            type="search"
            placeholder="Filter"
            aria-label={`Filter the children of ${visible(path)}`}
            value={filter}
            onInput={(event) => tree.setFolder(path, { filter: event.currentTarget.value })}
          />
          {pages > 1 && (
            <>
              <button
                type="button"
                aria-label="Previous page"
                disabled={page === 0}
                onClick={() => turnTo(page - 1)}
              >
                ‹
              </button>
              <span class="note">{`${page + 1} of ${pages}`}</span>
              <button
                type="button"
                aria-label="Next page"
                disabled={page === pages - 1}
                onClick={() => turnTo(page + 1)}
              >
                ›
              </button>
            </>
          )}
          {filter !== '' && <span class="note">{count(matching, 'match', 'matches')}</span>}
        </div>
      )}
      <ul>
        {names.map((name) => (
          <Branch key={name} path={childOf(path, name)} name={name} tree={tree} />
        ))}
      </ul>
    </div>
  )
}
