/** The selected znode, and the dialogs that create a child or delete it. */
import { useState } from 'preact/hooks'
import type { StatView, ZnodeUpdate } from '../protocol.ts'
import type { Act } from './api.ts'
import { AclTable, StatTable } from './details.tsx'
import { Dialog } from './dialog.tsx'
import { type Draft, Editor, OrphanedDraft } from './editor.tsx'
import { childOf, count, hashOf, parentOf, visible } from './paths.ts'

interface ZnodeProps {
  readonly path: string
  /** Undefined until it has been read. */
  readonly znode: ZnodeUpdate | undefined
  /** True while there is no connection, so that `znode` may be out of date. */
  readonly isStale: boolean
  readonly user: string | null
  readonly draft: Draft | undefined
  readonly setDraft: (draft: Draft | undefined) => void
  readonly act: Act
}

export function Znode({ path, znode, isStale, user, draft, setDraft, act }: ZnodeProps) {
  const [isCreating, setCreating] = useState(false)
  // The Stat at the click on Delete. Later updates must not change what the user confirms.
  const [statToDelete, setStatToDelete] = useState<StatView | null>(null)
  const { stat, base64, acl, error } = znode ?? {}
  const canWrite = stat !== undefined && !isStale

  return (
    <section id="znode" class="pane" aria-labelledby="path">
      <div class="bar">
        <h2 id="path">{visible(path)}</h2>
        {stat?.ephemeralOwner && <span class="badge">ephemeral</span>}
        <span class="spacer" />
        <button
          type="button"
          disabled={!canWrite || stat.ephemeralOwner !== null}
          onClick={() => setCreating(true)}
        >
          New child…
        </button>
        <button
          type="button"
          disabled={!canWrite || path === '/'}
          onClick={() => setStatToDelete(stat ?? null)}
        >
          Delete…
        </button>
      </div>
      {znode === undefined && <p class="note">Loading…</p>}
      {znode !== undefined && isStale && (
        <p class="error">There is no connection, so this may be out of date.</p>
      )}
      {error !== undefined && <p class="error">{visible(error)}</p>}
      {stat !== undefined && base64 !== undefined && (
        <Editor
          path={path}
          stat={stat}
          base64={base64}
          isStale={isStale}
          draft={draft}
          setDraft={setDraft}
          act={act}
        />
      )}
      {znode !== undefined && base64 === undefined && draft?.isSaved === false && (
        <OrphanedDraft path={path} text={draft.text} onDiscard={() => setDraft(undefined)} />
      )}
      {stat !== undefined && <StatTable stat={stat} />}
      {acl !== undefined && <AclTable acl={acl} />}
      {isCreating && (
        <CreateDialog parent={path} user={user} act={act} onClose={() => setCreating(false)} />
      )}
      {statToDelete !== null && (
        <DeleteDialog
          path={path}
          stat={statToDelete}
          act={act}
          onClose={() => setStatToDelete(null)}
        />
      )}
    </section>
  )
}

interface ActionProps {
  readonly act: Act
  readonly onClose: () => void
}

function CreateDialog(
  props: ActionProps & { readonly parent: string; readonly user: string | null },
) {
  const { parent, user, act, onClose } = props
  const create = async (field: (name: string) => string) => {
    if (field('name').includes('/')) return { ok: false, message: 'A name cannot contain a slash.' }
    const acl = field('acl') as 'open' | 'parent' | 'creator'
    return act({ do: 'create', path: childOf(parent, field('name')), data: field('data'), acl })
  }

  return (
    <Dialog title={`New child of ${parent}`} verb="Create" onSubmit={create} onClose={onClose}>
      <label>
        Name <input name="name" required autocomplete="off" />
      </label>
      <label>
        Text <input name="data" autocomplete="off" />
      </label>
      <label>
        ACL
        <select name="acl">
          <option value="parent">the same as the parent's</option>
          <option value="open">open to all clients</option>
          {user !== null && <option value="creator">only {visible(user)}</option>}
        </select>
      </label>
    </Dialog>
  )
}

function DeleteDialog(props: ActionProps & { readonly path: string; readonly stat: StatView }) {
  const { path, stat, act, onClose } = props
  const remove = async () => {
    const outcome = await act({ do: 'delete', path, version: stat.version, czxid: stat.czxid })
    if (outcome.ok) location.hash = hashOf(parentOf(path))
    return outcome
  }
  return (
    <Dialog title={`Delete ${path}?`} verb="Delete" isDangerous onSubmit={remove} onClose={onClose}>
      <p>
        This deletes version {stat.version}, with {count(stat.dataLength, 'byte')} of data. You
        cannot undo it.
      </p>
      {stat.ephemeralOwner !== null && (
        <p>
          Session {stat.ephemeralOwner} owns this znode. Its program may lose a lock or a
          registration.
        </p>
      )}
    </Dialog>
  )
}
