/** What people tell each other through presence. */
import type { Position } from '@joinery/core/geojson'
import { readPerson } from '../../../todo/src/model/people.ts'
import type { Edit } from './edits.ts'

export type Visitor = {
  readonly name: string
  readonly colour: number
  readonly cursor?: Position
  /** The key of the selected feature. */
  readonly selected?: string
  /** The unfinished drag of the selected feature. */
  readonly drag?: Edit
  /** The outline of an unfinished drawing. */
  readonly sketch?: Position[]
}

const isPair = (value: unknown): value is Position =>
  Array.isArray(value) && value.length === 2 && value.every(Number.isFinite)

function isDrag(edit: Edit): boolean {
  if (edit.kind === 'translate') return isPair(edit.by)
  return edit.kind !== 'remove' && isPair(edit.to) && isPair([edit.vertex?.path, edit.vertex?.index])
}

/** Drops what is malformed, because the server does not validate presence. */
export function readVisitor(state: Partial<Visitor> | null): Visitor {
  const { cursor, selected, drag, sketch } = state ?? {}
  return {
    ...readPerson(state),
    ...(isPair(cursor) && { cursor }),
    ...(typeof selected === 'string' && { selected }),
    ...(drag && isDrag(drag) && { drag }),
    ...(Array.isArray(sketch) && sketch.every(isPair) && { sketch }),
  }
}
