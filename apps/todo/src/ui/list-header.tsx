import type { OpenDoc } from '@joinery/client'
import { useUndo } from '@joinery/client/react'
import { type ReactElement, useEffect, useRef, useState } from 'react'
import { account } from '../account.ts'
import { isOwn, userId } from '../device.ts'
import { type Item, removeFinished } from '../model/items.ts'
import { finishedIn } from '../model/nesting.ts'
import type { Member } from '../model/people.ts'
import type { Person } from '../model/schema.ts'
import { FIRST_LIST, type ListFields } from '../model/schema.ts'
import { IconButton } from './icon-button.tsx'
import { Menu } from './menu.tsx'
import type { Other } from './others.ts'
import { People } from './people.tsx'
import { RolesDialog } from './roles-dialog.tsx'
import { ShareDialog } from './share-dialog.tsx'
import { StatusPill } from './status-pill.tsx'
import { useToast } from './toast.tsx'
import type { ShownAccess } from './use-access.ts'
import type { Act } from './use-act.ts'
import { useDraft } from './use-draft.ts'
import { useShortcuts } from './use-shortcuts.ts'

interface ListHeaderProps {
  readonly doc: OpenDoc<ListFields>
  readonly act: Act
  readonly name: string
  readonly items: readonly Item[]
  readonly members: readonly Member[]
  readonly others: readonly Other[]
  readonly me: Person
  readonly isFresh: boolean
  readonly access: ShownAccess
  readonly onSearch: () => void
  readonly onAdd: () => void
  readonly onLeave: () => void
}

export function ListHeader(props: ListHeaderProps): ReactElement {
  const { doc, act, name, items, members, others, me, isFresh, access, onSearch, onAdd, onLeave } = props
  const { canEdit } = access
  const { undo, redo, ...steps } = useUndo(doc)
  const [canUndo, canRedo] = [canEdit && steps.canUndo, canEdit && steps.canRedo]
  const [isSharing, setSharing] = useState(false)
  const say = useToast()
  const nameRef = useRef<HTMLInputElement>(null)
  const { isReady } = doc
  useEffect(() => {
    if (isFresh && isReady) nameRef.current?.focus()
  }, [isFresh, isReady])
  const draft = useDraft(name, (value) => act((root) => root.name.set(value)))
  useShortcuts({ undo: () => canUndo && undo(), redo: () => canRedo && redo(), search: onSearch, add: onAdd })
  const finished = finishedIn(items)
  const clear = () => {
    act(removeFinished)
    say({
      text: `Removed ${finished.length} done ${finished.length === 1 ? 'item' : 'items'}`,
      action: { label: 'Undo', run: () => undo() },
    })
  }
  return (
    <header className="list-header">
      <div className="toolbar">
        <StatusPill doc={doc} access={access} />
        <span className="toolbar-space" />
        <IconButton icon="undo" label="Undo" keys="Ctrl+Z" disabled={!canUndo} onClick={() => undo()} />
        <IconButton icon="redo" label="Redo" keys="Ctrl+Shift+Z" disabled={!canRedo} onClick={() => redo()} />
        <button
          type="button"
          className="share-button"
          disabled={access.role === 'none'}
          onClick={() => setSharing(true)}
        >
          Share
        </button>
        <Menu
          label="More"
          entries={[
            {
              label: `Remove done items${finished.length > 0 ? ` (${finished.length})` : ''}`,
              run: clear,
              off: finished.length === 0 || !canEdit,
            },
            { label: account !== undefined && isOwn(doc.id) ? 'Delete this list' : 'Leave this list', run: onLeave },
          ]}
        />
      </div>
      <h1 className="list-name">
        <input
          {...draft}
          ref={nameRef}
          aria-label="Name of the list"
          placeholder="Name this list"
          maxLength={120}
          readOnly={!doc.isReady || !canEdit}
        />
      </h1>
      <div className="list-facts">
        <Progress done={items.filter((item) => item.done).length} all={items.length} />
        <People members={members} others={others} me={{ id: userId, ...me }} />
      </div>
      {isSharing &&
        (account === undefined ? (
          <ShareDialog name={name} onClose={() => setSharing(false)} />
        ) : (
          <RolesDialog
            doc={doc}
            thing="list"
            name={name}
            role={doc.id === FIRST_LIST ? 'everybody' : access.role}
            onClose={() => setSharing(false)}
          />
        ))}
    </header>
  )
}

function Progress({ done, all }: { readonly done: number; readonly all: number }): ReactElement | null {
  if (all === 0) return null
  return (
    <div className="progress">
      <span className="progress-bar" aria-hidden="true">
        <span className="progress-done" style={{ width: `${(100 * done) / all}%` }} />
      </span>
      <span>{done === all ? 'All done' : `${done} of ${all} done`}</span>
    </div>
  )
}
