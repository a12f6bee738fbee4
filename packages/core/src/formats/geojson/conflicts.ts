/** Finds the edits of a feature that concurrent ones have hidden. */
import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray, type JsonArray } from '../../codec/json-shapes.ts'
import { drawingOf, type Entries } from '../../revocable/features/entries.ts'
import type { Drawings } from './geometry/drawings.ts'
import { offsetIn, positionAfter } from './geometry/read.ts'
import { minus, shifted } from './geometry/shape.ts'
import { MEMBER, PROPERTY } from './members.ts'
import type { FeatureConflict } from './types.ts'

export interface Choice {
  readonly conflict: FeatureConflict
  /** Makes the hidden edit win. */
  prefer(): void
}

export function hiddenDrawings({ key }: Entries, drawings: Drawings): Choice[] {
  const rivals = drawings.rivals()
  if (rivals.length === 0) return []
  return differing(
    [drawings.current, ...rivals].map((path) => ({
      conflict: { key, kind: 'geometry', value: drawings.geometry(path) },
      prefer: () => drawings.choose(path),
    })),
  )
}

export function hiddenWrites(entries: Entries, path: string): Choice[] {
  const writes = entries.all(path).filter(isArray)
  if (writes.length < 2) return []
  return differing(
    writes.flatMap((write) => {
      const conflict = describe(entries, path, write, writes[0] as JsonArray)
      return conflict ? [{ conflict, prefer: () => entries.edit(path, write) }] : []
    }),
  )
}

function describe(entries: Entries, path: string, write: JsonArray, winner: JsonArray): FeatureConflict | undefined {
  const { key } = entries
  if (path.startsWith(PROPERTY)) return { key, kind: 'property', name: path.slice(1), value: write[0] }
  if (path.startsWith(MEMBER)) return { key, kind: 'member', name: path.slice(1), value: write[0] }
  if (drawingOf(path) === undefined) return undefined
  if (path.endsWith('>')) {
    const [east = 0, north = 0] = shifted([0, 0], minus(offsetIn(write), offsetIn(winner)))
    return { key, kind: 'drag', value: [east, north] }
  }
  const [shown = null, value = null] = [winner, write].map((each) => positionAfter(entries, path, each))
  return { key, kind: 'vertex', shown, value }
}

export const isSameConflict = (a: FeatureConflict, b: FeatureConflict): boolean =>
  isSameJson(a as JsonValue, { ...b, value: b.value } as JsonValue)

/** Returns the distinct choices that differ from the first. */
function differing(choices: readonly Choice[]): Choice[] {
  return choices.filter((a, i) => i > 0 && choices.findIndex((b) => isSameConflict(a.conflict, b.conflict)) === i)
}
