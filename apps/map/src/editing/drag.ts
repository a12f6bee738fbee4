/** A drag of the selected feature or one of its handles. Nothing is written until it is dropped. */
import type * as L from 'leaflet'
import type { Editor } from '../editor.ts'
import { type Edit, writeEdit } from '../model/edits.ts'
import { difference } from '../model/vertices.ts'
import { notify } from '../ui/notice.ts'
import { toPosition } from '../view/shapes.ts'
import { boundsOf } from '../view/view.ts'
import { limitOffset, nearestIn, worldWith } from '../view/world.ts'
import type { Handle } from './handles.ts'

export interface Drag {
  readonly kind: Handle['kind'] | 'translate'
  readonly from: L.LatLng
  readonly to: L.LatLng
}

/** Returns what a drag does to the current geometry, or undefined if the thing being dragged is gone. */
export function editOf({ state: { vertex }, feature, canEdit }: Editor, { kind, from, to }: Drag): Edit | undefined {
  if (feature === undefined || !canEdit) return undefined
  const bounds = boundsOf([feature])
  if (!bounds.isValid()) return undefined
  if (kind === 'translate') return { kind, by: limitOffset(bounds, difference(toPosition(to), toPosition(from))) }
  return vertex && { kind, vertex, to: toPosition(nearestIn(worldWith(bounds), to)) }
}

export function drop(editor: Editor, drag: Drag): void {
  const { selected } = editor.state
  // Escape clears the selection, which cancels the drag.
  if (selected === undefined) return
  const edit = editOf(editor, drag)
  if (edit) editor.change((map) => writeEdit(map, selected, edit))
  else notify({ text: 'What you were dragging was deleted, redrawn or locked by someone else.' })
}
