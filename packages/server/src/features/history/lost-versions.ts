/**
 * Renumbers saved versions that are missing from the log, as after a restore. New edits will reuse their numbers, so
 * they get numbers too high for any log. Timestamps tell a saved version from a new entry with the same number.
 */
import type { DocumentHead, Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { originOf } from './origin.ts'
import type { Shelf, Slot, Slots } from './slots.ts'
import type { Kept } from './thinning.ts'

interface Sources {
  readonly store: Store
  readonly slots: Slots
}

/** A lost version is renumbered by adding the smallest multiple of this step that yields an unused number. */
const LOST_STEP = 1e12

export const isLost = ({ version }: Kept): boolean => version > LOST_STEP

/** Reads a document's saved versions. Versions missing from the log are renumbered, but only in memory. */
export async function readNumbered(sources: Sources, head: DocumentHead): Promise<Shelf> {
  const shelf = await sources.slots.read(head.key)
  return withNumbers(shelf, await newNumbers(sources.store, shelf, head))
}

/**
 * Like `readNumbered`, but stores the new numbers. Call it before a compaction, which removes the log entries needed to
 * detect lost versions, and before saving a version under a reused number. Throws `STORE_CONFLICT`.
 */
export async function renumber({ store, slots }: Sources, head: DocumentHead): Promise<Shelf> {
  const shelf = await slots.read(head.key)
  const numbers = await newNumbers(store, shelf, head)
  for (const [slot, version] of numbers) await slots.describe(slot, { ...slot.kept, version })
  return withNumbers(shelf, numbers)
}

function withNumbers(shelf: Shelf, numbers: ReadonlyMap<Slot, number>): Shelf {
  const numbered = (slot: Slot): Slot => ({
    ...slot,
    kept: { ...slot.kept, version: numbers.get(slot) ?? slot.kept.version },
  })
  return { ...shelf, used: shelf.used.map(numbered) }
}

/** Assigns new numbers deterministically. A named version and a checkpoint of the same state share a number. */
async function newNumbers(
  store: Store,
  { used }: Shelf,
  { key, incarnation }: DocumentHead,
): Promise<Map<Slot, number>> {
  const own = used.filter(({ head }) => head.incarnation === incarnation).sort((a, b) => a.kept.atMs - b.kept.atMs)
  const numbers = new Map<Slot, number>()
  // Read the head last, so that a version just saved by another server does not look lost.
  const head = own.length === 0 ? undefined : await store.head(key)
  if (head?.incarnation !== incarnation || head.deleted) return numbers
  const times = new Map(own.map(({ kept }) => [kept.version, kept.atMs]))
  for (const slot of own) {
    const { kept } = slot
    if (isLost(kept)) continue
    // If two states share a number, only the later one can belong to the current log.
    if (times.get(kept.version) === kept.atMs && !(await isMissingFromLog(store, head, kept))) continue
    let version = kept.version + LOST_STEP
    while ((times.get(version) ?? kept.atMs) !== kept.atMs) version += LOST_STEP
    times.set(version, kept.atMs)
    numbers.set(slot, version)
  }
  return numbers
}

/** Returns whether the log has lost a kept version. Compacted or damaged entries are assumed to match it. */
async function isMissingFromLog(store: Store, head: DocumentHead, { version, atMs }: Kept): Promise<boolean> {
  if (version <= head.compactedVersion) return false
  if (version > head.version) return true
  const [entry] = (await unlessDamaged(store.log(head.key, { after: version - 1, limit: 1 }))) ?? []
  return entry?.version === version && originOf(entry).atMs !== atMs
}
