/** A fully rewritten table, row or column counts as new, but inherits the types and attributes of the old one. */
import type { Wrapper } from '@joinery/core'
import { kindOfWrapper } from './block-kinds.ts'
import type { FlatText } from './flat-text.ts'
import { placeOf } from './grids.ts'
import { byPlace } from './siblings.ts'

/** The wrappers of one table in document order: the table, then each row followed by its cells. */
type Parts = readonly Wrapper[]

/**
 * Pairs each deleted cell, row or table with its replacement, in tables whose shape is unchanged.
 * @param origins maps the `ref` of a wrapper in `sent` to its counterpart in `shown`.
 */
export function replacedParts(
  shown: FlatText,
  sent: FlatText,
  origins: ReadonlyMap<unknown, Wrapper>,
): (readonly [deleted: Wrapper, added: Wrapper])[] {
  const kept = new Set(Array.from(origins.values(), ({ ref }) => ref))
  const [before, after] = [tablesIn(shown), tablesIn(sent)]
  return byPlace(before, after, (one, other) => shapeOf(one) === shapeOf(other))
    .flatMap(([table]) => (after[table] as Parts).map((part, i) => [before[table]?.[i] as Wrapper, part] as const))
    .filter(([was, part]) => !kept.has(was.ref) && !origins.has(part.ref))
}

const shapeOf = (parts: Parts): string => parts.map(kindOfWrapper).join()

function tablesIn({ lines }: FlatText): Parts[] {
  const tables = new Map<unknown, Map<unknown, Wrapper>>()
  for (const { block } of lines) {
    const place = placeOf(block.inside)
    if (place === undefined) continue
    const parts = tables.get(place.table) ?? new Map<unknown, Wrapper>()
    for (const part of block.inside.slice(place.depth, place.depth + 3)) parts.set(part.ref, part)
    tables.set(place.table, parts)
  }
  return Array.from(tables.values(), (parts) => [...parts.values()])
}
