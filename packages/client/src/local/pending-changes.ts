/**
 * Local changes that the server has not stored. Each document has one list, oldest first, shared by the storage, the
 * session and other tabs. A change goes from `made` to `written` to `sent`, and is removed once acknowledged.
 */
import { type ChangeRecord, editedPlace, isSeedActor, readChangeRecord } from '@joinery/core'
import type { Outgoing, PendingChange } from '@joinery/sync'

export interface LocalChange extends PendingChange {
  readonly first: number
  readonly timeMicros: number
  /** Sequence number among the document's local changes. */
  readonly order: number
  /** The text or register that the change edits. Undefined for other kinds of change. */
  readonly place: string | undefined
}

export function localChange(
  change: Uint8Array | ChangeRecord,
  order: number,
  state: LocalChange['state'],
): LocalChange {
  const record = ArrayBuffer.isView(change) ? readChangeRecord(change) : change
  const bytes = ArrayBuffer.isView(change) ? change : change.bytes
  const { actor, first, length, timeMicros } = record.header
  const place = editedPlace(record)
  return { bytes, record, actor, first, last: first + length - 1, timeMicros, order, state, place }
}

/** Returns whether the first change is a seed. A seed precedes all edits and is not counted as an edit. */
export function beginsWithSeed([first]: readonly LocalChange[]): boolean {
  return first !== undefined && isSeedActor(first.actor)
}

/** Splits pending changes into the seed, if any, and the edits. */
export function splitSeed(pending: readonly LocalChange[]): readonly [LocalChange[], LocalChange[]] {
  const at = beginsWithSeed(pending) ? 1 : 0
  return [pending.slice(0, at), pending.slice(at)]
}

/** A stand-in takes the place of a lost provisional change. It is sent like an edit, but users do not see it. */
export function isStandIn({ record, bytes }: LocalChange): boolean {
  return (record ?? readChangeRecord(bytes)).header.standsFor !== undefined
}

export function countEdits(pending: readonly LocalChange[]): number {
  return beginsWithSeed(pending) ? pending.length - 1 : pending.length
}

interface Counted {
  readonly length: number
  readonly count: number
}

/** Caches counts, so that each keystroke only needs to count the new changes. */
const counted = new WeakMap<readonly LocalChange[], Counted>()

/** Counts edits for display to users. Consecutive changes to the same text or value count as one. */
export function countForPeople(pending: readonly LocalChange[]): number {
  const first = beginsWithSeed(pending) ? 1 : 0
  let { length, count } = counted.get(pending) ?? { length: 0, count: 0 }
  for (length = Math.max(length, first); length < pending.length; length += 1) {
    if (isStandIn(pending[length] as LocalChange)) continue
    const place = pending[length]?.place
    if (count === 0 || place === undefined || place !== pending[length - 1]?.place) count += 1
  }
  counted.set(pending, { length, count })
  return count
}

/** Returns a unique name for a change. */
export function nameOf({ actor, last }: Pick<Outgoing, 'actor' | 'last'>): string {
  return `${last}@${actor}`
}

/** Returns the id of an edit in `doc.refused`. */
export function editIdOf({ actor, first }: Pick<LocalChange, 'actor' | 'first'>): string {
  return `${actor}:${first}`
}

/** Returns the changes that are not written yet, which are always at the end of the list. */
export function unwritten(pending: readonly LocalChange[]): readonly LocalChange[] {
  let from = pending.length
  while (pending[from - 1]?.state === 'made') from -= 1
  return pending.slice(from)
}
