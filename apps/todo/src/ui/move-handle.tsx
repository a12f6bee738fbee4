import { type ReactElement, useState } from 'react'
import { Grip } from './icons.tsx'
import type { Reorder } from './use-reorder.ts'

interface MoveHandleProps {
  readonly id: string
  readonly name: string
  readonly reorder: Reorder
}

/**
 * The handle of an item. A click or Enter picks the item up, so that Tab and Shift+Tab change its level. Otherwise Tab
 * moves the focus, as it does everywhere.
 */
export function MoveHandle({ id, name, reorder }: MoveHandleProps): ReactElement {
  const [isPickedUp, setPickedUp] = useState(false)
  return (
    <button
      type="button"
      className="grip"
      title="Drag, or click and press Tab"
      aria-label={`Move ${name}`}
      aria-describedby="move-help"
      aria-pressed={isPickedUp}
      onPointerDown={(event) => reorder.onPointerDown(id, event)}
      // The keyboard clicks without a pointer, and also puts the item down.
      onClick={(event) => setPickedUp(event.detail > 0 || !isPickedUp)}
      onBlur={() => setPickedUp(false)}
      onKeyDown={(event) => {
        if (event.key === 'Escape') setPickedUp(false)
        reorder.onKeyDown(id, event, isPickedUp)
      }}
    >
      <Grip />
    </button>
  )
}
