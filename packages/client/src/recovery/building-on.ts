/** Finds the pending edits that cannot be kept unchanged if an earlier edit is removed. */
import { CoreError, type FieldSpecs, leaveOutChanges, type Patch, type Path, type SchemaDoc } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'

export function leaveOut(changes: readonly LocalChange[], leftOut: ReadonlySet<number>): Uint8Array[] {
  return leaveOutChanges(
    changes.map(({ bytes }) => bytes),
    (i) => leftOut.has(i),
  )
}

/**
 * Returns the indices in `leftOut` and of edits that depend on the omitted ones, such as typing in an omitted item.
 * Also includes later edits to the same counters, because a counter change carries the running total.
 */
export function buildingOn<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  base: readonly Uint8Array[],
  pending: readonly LocalChange[],
  leftOut: ReadonlySet<number> = new Set([0]),
): ReadonlySet<number> {
  const dropped = new Set(leftOut)
  const counters = new Set<string>()
  const { incarnation } = copy.state.doc
  const begin = (): Replay<S> =>
    replayOn(base.length > 0 ? copy.load(base, copy.drawActor()) : copy.blank(copy.drawActor(), incarnation))
  const [all, others] = [begin(), begin()]
  const without = leaveOut(pending, leftOut).values()
  for (const [i, { bytes }] of pending.entries()) {
    const patches = all.apply(bytes) ?? []
    const counted = countedIn(all.doc, patches)
    if (!leftOut.has(i)) {
      const left = others.apply(without.next().value as Uint8Array)
      if (left === undefined) return buildingOn(copy, base, pending, new Set([...leftOut, i]))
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

export interface Replay<S extends FieldSpecs> {
  readonly doc: SchemaDoc<S>
  /** Applies a change and returns its patches, or undefined if it refers to an actor whose changes are missing. */
  apply(bytes: Uint8Array): readonly Patch[] | undefined
  /** Stops recording patches. */
  end(): void
}

export function replayOn<S extends FieldSpecs>(doc: SchemaDoc<S>): Replay<S> {
  let patches: readonly Patch[] = []
  const end = doc.subscribe((event) => {
    patches = event.patches
  })
  return {
    doc,
    end,
    apply(bytes) {
      patches = []
      try {
        doc.apply(bytes)
        return patches
      } catch (error) {
        if (error instanceof CoreError) return undefined
        throw error
      }
    },
  }
}

/** Returns a key for a path that ignores list indices, since those shift when earlier edits are omitted. */
export function placeOf(path: Path): string {
  return JSON.stringify(path.map((step) => (typeof step === 'number' ? 0 : step)))
}
