/** Finds the pending edits that cannot be kept unchanged if an earlier edit is removed. */
import type { FieldSpecs, Patch, Path, SchemaDoc } from '@joinery/core'
import type { LocalChange } from '../local/pending-changes.ts'
import type { Replay } from './replay.ts'
import type { SettleTools } from './settle-tools.ts'

/**
 * Returns the indices in `leftOut` and of edits that depend on the omitted ones, such as typing in an omitted item.
 * Also includes later edits to the same counters, because a counter change carries the running total.
 */
export function buildingOn<S extends FieldSpecs>(
  begin: () => Replay<S>,
  pending: readonly LocalChange[],
  leftOut: ReadonlySet<number>,
  leaveOut: SettleTools['leaveOut'],
): ReadonlySet<number> {
  const dropped = new Set(leftOut)
  const counters = new Set<string>()
  const [all, others] = [begin(), begin()]
  const without = leaveOut(pending, leftOut).values()
  for (const [i, { bytes }] of pending.entries()) {
    const patches = all.apply(bytes) ?? []
    const counted = countedIn(all.doc, patches)
    if (!leftOut.has(i)) {
      const left = others.apply(without.next().value as Uint8Array)
      if (left === undefined) return buildingOn(begin, pending, new Set([...leftOut, i]), leaveOut)
      const isLost = patches.length > 0 && left.length === 0
      if (!isLost && !counted.some((place) => counters.has(place))) continue
    }
    dropped.add(i)
    for (const place of counted) counters.add(place)
  }
  return dropped
}

/** Returns the path keys of the counters that `patches` change. */
export function countedIn<S extends FieldSpecs>(doc: SchemaDoc<S>, patches: readonly Patch[]): string[] {
  return patches.filter(({ path }) => 'increment' in Object(doc.find(path))).map(({ path }) => placeOf(path))
}

/** Returns a key for a path that ignores list indices, since those shift when earlier edits are omitted. */
export function placeOf(path: Path): string {
  return JSON.stringify(path.map((step) => (typeof step === 'number' ? 0 : step)))
}
