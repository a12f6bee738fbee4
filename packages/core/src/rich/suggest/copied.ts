/** Copies suggestions along with pasted text. Source and destination are lists of indices in the stored text. */
import { MARKER } from '../blocks.ts'
import { INSERTED, STRUCK } from '../names.ts'
import type { RichText } from '../rich-text.ts'
import { covers, joinRanges } from '../suggested.ts'
import { StoredSuggestions, type SuggestionValue } from './stored.ts'

type Units = readonly (number | undefined)[]

export interface CopiedPart {
  readonly id: string
  readonly kind: string
  readonly value: SuggestionValue
  /** The offsets in the copied text that the suggestion covers. */
  readonly offsets: readonly number[]
}

/** Copies suggestions for text and marks. Suggestions for blocks and cells are not copied. */
export function copySuggestions(text: RichText, units: Units): CopiedPart[] {
  const stored = new StoredSuggestions(text)
  const offsetOf = new Map(units.map((unit, offset) => [unit, offset]))
  return stored.parts().flatMap(({ id, name, value: { cells, ...value }, ranges }) => {
    if (value.block ?? value.inside) return []
    const offsets = ranges
      .flatMap(({ start, end }) => Array.from({ length: end - start }, (_, i) => start + i))
      .filter((unit) => offsetOf.has(unit) && !(cells && stored.index.text.slice(unit, unit + 1) === MARKER))
      .map((unit) => offsetOf.get(unit) as number)
    return offsets.length === 0 ? [] : [{ id, kind: name.charAt(0), value, offsets }]
  })
}

export const offsetsOf = (parts: readonly CopiedPart[], edit: 'insertion' | 'deletion'): Set<number> =>
  new Set(parts.flatMap(({ kind, offsets }) => (kind === (edit === 'deletion' ? STRUCK : INSERTED) ? offsets : [])))

/** Writes copied suggestions under new ids. Skips characters that were moved, which keep their suggestions. */
export function pasteSuggestions(text: RichText, parts: readonly CopiedPart[], units: Units): void {
  const stored = new StoredSuggestions(text)
  const present = new Map(stored.parts().map(({ name, ranges }) => [name, ranges]))
  const ids = new Map<string, string>()
  for (const { id, kind, value, offsets } of parts) {
    const ranges = offsets
      .flatMap((offset) => units[offset] ?? [])
      .filter((unit) => !covers(present.get(kind + id) ?? [], unit))
      .map((start) => ({ start, end: start + 1 }))
    if (ranges.length > 0 && !ids.has(id)) ids.set(id, text.parts.newId())
    for (const { start, end } of joinRanges(ranges)) stored.write(kind + ids.get(id), value, start, end)
  }
}
