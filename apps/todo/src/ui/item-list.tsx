import type { LiveDoc } from '@joinery/client'
import { memo, type ReactElement, useCallback, useMemo, useRef, useState } from 'react'
import { checkItem, type Item, removeItem } from '../model/items.ts'
import { moveItem } from '../model/moving.ts'
import { finishedIn, type Spot } from '../model/nesting.ts'
import type { ListFields } from '../model/schema.ts'
import { Icon } from './icons.tsx'
import type { ItemActions } from './item-actions.ts'
import { ItemRow } from './item-row.tsx'
import type { Other } from './others.ts'
import { useAnnounce, useToast } from './toast.tsx'
import type { Act } from './use-act.ts'
import { useFlip } from './use-flip.ts'
import { useReorder } from './use-reorder.ts'

interface ItemListProps {
  readonly doc: LiveDoc<ListFields>
  readonly act: Act
  readonly canEdit: boolean
  readonly items: readonly Item[]
  readonly others: readonly Other[]
  readonly open: string | undefined
  readonly tags: readonly string[]
  readonly onOpen: (id: string | undefined) => void
  readonly onHead: (head: string | undefined) => void
  readonly onTag: (tag: string) => void
}

/** The number of rows that are rendered at first. */
const ROWS_STEP = 200
const NOBODY: readonly Other[] = []

export const ItemList = memo(function ItemList(props: ItemListProps): ReactElement {
  const { doc, act, canEdit, items, others, open, tags, onOpen, onHead, onTag } = props
  const list = useRef<HTMLUListElement>(null)
  const [rowsMax, setRowsMax] = useState(ROWS_STEP)
  const announce = useAnnounce()
  const say = useToast()
  const [todo, done] = splitDone(items)
  const onMove = (id: string, spot: Spot) => {
    act((root) => moveItem(root, id, spot))
    announce(placeInWords(todo, id, spot))
  }
  const reorder = useReorder({ list, places: todo, onMove })
  useFlip(list, todo.map(({ id }) => id).join())
  const sayWithUndo = useCallback(
    (what: string, { title }: Item, below: number) => {
      const more = below > 0 ? ` and ${below} ${below === 1 ? 'sub-item' : 'sub-items'}` : ''
      say({ text: `${what} “${title}”${more}`, action: { label: 'Undo', run: () => doc.undo.undo() } })
    },
    [doc, say],
  )
  const remove = useCallback(
    (item: Item) => {
      let removed = 1
      act((root) => {
        removed = removeItem(root, item.id)
      })
      sayWithUndo('Removed', item, removed - 1)
    },
    [act, sayWithUndo],
  )
  const check = useCallback(
    (item: Item, isDone: boolean) => {
      let others = 0
      act((root) => {
        others = checkItem(root, item.id, isDone)
      })
      if (isDone && others > 0) sayWithUndo('Completed', item, others)
    },
    [act, sayWithUndo],
  )
  const actions: ItemActions = useMemo(
    () => ({
      act,
      canEdit,
      remove,
      check,
      open: onOpen,
      head: onHead,
      tag: onTag,
    }),
    [act, canEdit, remove, check, onOpen, onHead, onTag],
  )
  const row = (item: Item, isMovable: boolean) => {
    const inside = others.filter((other) => other.item === item.id)
    return (
      <ItemRow
        key={item.id}
        doc={doc}
        item={item}
        isOpen={item.id === open}
        others={inside.length === 0 ? NOBODY : inside}
        tags={item.id === open ? tags : undefined}
        actions={actions}
        reorder={isMovable && canEdit ? reorder : undefined}
      />
    )
  }
  return (
    <>
      <p className="spoken" id="move-help">
        Use the up and down arrow keys to move this item, and the right and left ones to make it a sub-item or move it
        out. After Enter, Tab and Shift+Tab do that as well, until you press Escape.
      </p>
      <ul className="items" ref={list} aria-label="To do">
        {todo.slice(0, rowsMax).map((item) => row(item, true))}
      </ul>
      {todo.length > rowsMax && (
        <button type="button" className="more-rows" onClick={() => setRowsMax(rowsMax + 5 * ROWS_STEP)}>
          {`Show more (${todo.length - rowsMax})`}
        </button>
      )}
      {done.length > 0 && (
        <details className="done" open={todo.length === 0 || undefined}>
          <summary>
            <Icon name="chevron" />
            Done <span className="count">{done.length}</span>
          </summary>
          <ul className="items" aria-label="Done">
            {done.slice(0, rowsMax).map((item) => row(item, false))}
          </ul>
        </details>
      )}
    </>
  )
})

/**
 * An item is in the second part when it is done with all its sub-items. Until then, done sub-items stay where they are.
 */
function splitDone(items: readonly Item[]): readonly [todo: readonly Item[], done: readonly Item[]] {
  const finished = new Set(finishedIn(items))
  const [todo, done]: [Item[], Item[]] = [[], []]
  let part = todo
  for (const item of items) {
    if (item.level === 0) part = finished.has(item) ? done : todo
    part.push(item)
  }
  return [todo, done]
}

function placeInWords(items: readonly Item[], id: string, { parent, after }: Spot): string {
  const title = (of: string) => items.find((item) => item.id === of)?.title
  const siblings = items.filter((item) => item.parent === parent && item.id !== id)
  const position = siblings.findIndex((item) => item.id === after) + 2
  const below = parent === undefined ? '' : `sub-item of ${title(parent)}, `
  return `${title(id)}: ${below}position ${position} of ${siblings.length + 1}`
}
