/** Selects the metadata fields that become columns of the table. */
import type { Item } from './model.ts'

const COLUMNS_MAX = 5

interface Seen {
  readonly count: number
  /** The sum of its positions in the metadata of the entries. */
  readonly positions: number
}

/**
 * Existing columns keep their position while any entry has the field, so that a click on a column does not move it. The
 * most frequent other fields fill the remaining columns, in the order in which they appear in the entries.
 * @param sorted the field that the entries are sorted by, which always has a column
 */
export function columnsOf(items: readonly Item[], before: readonly string[], sorted: string): readonly string[] {
  const seen = seenIn(items)
  const kept = before.filter((field) => seen.has(field) || field === sorted)
  const wanted = sorted !== 'id' && !kept.includes(sorted) ? [sorted, ...kept] : kept
  const others = [...seen]
    .filter(([field]) => !wanted.includes(field))
    .sort(([, a], [, b]) => b.count - a.count)
    .slice(0, Math.max(0, COLUMNS_MAX - wanted.length))
    .sort(([, a], [, b]) => a.positions / a.count - b.positions / b.count)
  return [...wanted, ...others.map(([field]) => field)].slice(0, COLUMNS_MAX)
}

function seenIn(items: readonly Item[]): Map<string, Seen> {
  const all = new Map<string, Seen>()
  for (const { metadata } of items) {
    for (const [position, field] of Object.keys(metadata).entries()) {
      const seen = all.get(field) ?? { count: 0, positions: 0 }
      all.set(field, { count: seen.count + 1, positions: seen.positions + position })
    }
  }
  return all
}
