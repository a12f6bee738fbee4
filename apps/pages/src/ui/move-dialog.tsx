/** Moves a page without dragging, as on a phone. */
import { useClient } from '@joinery/client/react'
import { type FormEvent, type ReactElement, useState } from 'react'
import { Dialog } from '../../../todo/src/ui/dialog.tsx'
import { movePage } from '../tree/changes.ts'
import type { Outline, PageNode } from '../tree/outline.ts'

interface MoveDialogProps {
  readonly id: string
  readonly outline: Outline
  readonly onClose: () => void
}

export function MoveDialog({ id, outline, onClose }: MoveDialogProps): ReactElement {
  const client = useClient()
  const [parent, setParent] = useState(outline.parent(id)?.id)
  const siblings = outline.children(parent).filter((page) => page.id !== id)
  const move = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault()
    const before = `${new FormData(event.currentTarget).get('before')}`
    if (client) void movePage(client, outline, id, { parent, before })
    onClose()
  }
  return (
    <Dialog title="Move page" onClose={onClose}>
      <form className="question" onSubmit={move}>
        <label>
          Inside
          <select value={parent ?? ''} onChange={(event) => setParent(event.target.value || undefined)}>
            <option value="">Top level</option>
            {parentOptions(outline.top, id)}
          </select>
        </label>
        <label>
          Position
          <select key={parent} name="before" defaultValue="">
            {siblings.map((page) => (
              <option key={page.id} value={page.id}>
                Before {page.title || 'Untitled'}
              </option>
            ))}
            <option value="">Last</option>
          </select>
        </label>
        <button type="submit" className="primary">
          Move
        </button>
      </form>
    </Dialog>
  )
}

/** All pages by their paths, except the moved one and those below it. */
function parentOptions(pages: readonly PageNode[], moved: string, above = ''): ReactElement[] {
  return pages.flatMap(({ id, title, children }) => {
    if (id === moved) return []
    const path = above + (title || 'Untitled')
    return [
      <option key={id} value={id}>
        {path}
      </option>,
      ...parentOptions(children, moved, `${path} / `),
    ]
  })
}
