/** The page of a list. */
import { useDoc, usePresence, useValue } from '@joinery/client/react'
import { allTypes } from '@joinery/core'
import { type ReactElement, useCallback, useEffect, useMemo, useRef, useState } from 'react'
import { account } from '../account.ts'
import { itemsOf, textOf } from '../model/items.ts'
import { addOutline } from '../model/moving.ts'
import { type Here, membersOf } from '../model/people.ts'
import type { NewItem } from '../model/quick-add.ts'
import { FIRST_LIST, firstListSeed, listSchema, type Person } from '../model/schema.ts'
import { randomId } from '../settings.ts'
import { AccessNote } from './access-note.tsx'
import { Attention } from './attention.tsx'
import { Comments } from './comments.tsx'
import { EmptyState } from './empty-state.tsx'
import { FilterBar } from './filter-bar.tsx'
import { ItemList } from './item-list.tsx'
import { ListHeader } from './list-header.tsx'
import { othersHere } from './others.ts'
import { QuickAdd } from './quick-add.tsx'
import { useToast } from './toast.tsx'
import { useAccess } from './use-access.ts'
import { useAct } from './use-act.ts'
import { useFilter } from './use-filter.ts'
import { useLeave } from './use-leave.ts'

interface ListPageProps {
  readonly id: string
  readonly me: Person
  /** The list was just created: its name gets the focus. */
  readonly isFresh: boolean
  readonly onName: (id: string, name: string) => void
  readonly onLeave: (id: string) => void
}

export function ListPage({ id, me, isFresh, onName, onLeave }: ListPageProps): ReactElement {
  const doc = useDoc(id, listSchema, { types: allTypes, ...(id === FIRST_LIST && { seed: firstListSeed }) })
  const name = useValue(doc, (root) => textOf(root.name.value))
  const items = useValue(doc, itemsOf)
  const members = useValue(doc, membersOf)
  const act = useAct(doc, me)
  const access = useAccess(doc, 'items')
  const { canEdit } = access
  const say = useToast()
  const [open, setOpen] = useState<string>()
  const [head, setHead] = useState<string>()
  const { shown, ...filter } = useFilter(items)
  const searchRef = useRef<HTMLInputElement>(null)
  const addRef = useRef<HTMLInputElement>(null)

  const here: Here = { ...me, ...(open !== undefined && { item: open }), ...(head !== undefined && { head }) }
  const peers = usePresence<Here>(doc, here)
  const others = useMemo(() => othersHere(peers), [peers])

  const { isReady } = doc
  const hasContent = name !== '' || items.length > 0
  useEffect(() => {
    if (isReady && hasContent) onName(id, name)
  }, [isReady, hasContent, id, name, onName])
  // Hides the undo message after another edit, or when the user opens another list.
  useEffect(() => {
    const unsubscribe = doc.subscribe(({ origin }) => origin !== 'remote' && say(undefined))
    return () => {
      unsubscribe()
      say(undefined)
    }
  }, [doc, say])
  useEffect(() => {
    document.title = name === '' ? 'Joinery Lists' : `${name} – Lists`
  }, [name])

  const add = useCallback(
    (fresh: readonly NewItem[]) => {
      const items = fresh.map((item) => ({ ...item, id: randomId(12) }))
      act((root) => addOutline(root, items))
    },
    [act],
  )

  const leaveList = useLeave({ doc, act, canEdit, onLeave: () => onLeave(id) })

  return (
    <main className="list-page" id="list" tabIndex={-1}>
      <ListHeader
        doc={doc}
        act={act}
        name={name}
        items={items}
        members={members}
        others={others}
        me={me}
        isFresh={isFresh}
        access={access}
        onSearch={() => searchRef.current?.focus()}
        onAdd={() => addRef.current?.focus()}
        onLeave={leaveList}
      />
      <AccessNote doc={doc} access={access} />
      <Attention doc={doc} access={access} />
      {canEdit && <QuickAdd ref={addRef} isReady={isReady} onAdd={add} />}
      {items.length > 0 && <FilterBar ref={searchRef} {...filter} />}
      {shown.length > 0 ? (
        <ItemList
          doc={doc}
          act={act}
          canEdit={canEdit}
          items={shown}
          others={others}
          open={open}
          onOpen={setOpen}
          onHead={setHead}
          onTag={filter.onTag}
          tags={filter.tags}
        />
      ) : (
        <EmptyState doc={doc} canEdit={canEdit} isFiltered={items.length > 0} onClear={filter.clear} />
      )}
      {account !== undefined && isReady && <Comments doc={doc} act={act} me={me} canComment={access.canComment} />}
    </main>
  )
}
