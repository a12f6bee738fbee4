/**
 * Kept versions that the log of their document has lost, as after a restore. The log uses their numbers again, so they
 * get new ones that no log reaches. The time of a log entry tells whether it is the version that was kept.
 */
import type { DocumentHead, Store } from '@joinery/sync'
import { unlessDamaged } from '../../damage/watched-store.ts'
import { originOf } from './origin.ts'
import type { Kept, Shelf, Slot, Slots } from './slots.ts'

interface Sources {
  readonly store: Store
  readonly slots: Slots
}

/** A lost version gets its number plus the first multiple of this that gives an unused one. */
const LOST_STEP = 1e12

export const isLost = ({ version }: Kept): boolean => version > LOST_STEP

/** The companions of a document, with the numbers that callers see. Nothing is written. */
export async function readNumbered(sources: Sources, head: DocumentHead): Promise<Shelf> {
  const shelf = await sources.slots.read(head.key)
  return withNumbers(shelf, await newNumbers(sources.store, shelf, head))
}

/**
 * The same, and stores the new numbers: before the log entries that prove the loss are cut, and before an old number is
 * kept again. Throws `STORE_CONFLICT`.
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

/** A named version and a checkpoint of the same state share their number. Every server chooses the same. */
async function newNumbers(
  store: Store,
  { used }: Shelf,
  { key, incarnation }: DocumentHead,
): Promise<Map<Slot, number>> {
  const own = used.filter(({ head }) => head.incarnation === incarnation).sort((a, b) => a.kept.atMs - b.kept.atMs)
  const numbers = new Map<Slot, number>()
  // Read after the slots, so that a version which another server has just kept does not look lost.
  const head = own.length === 0 ? undefined : await store.head(key)
  if (head?.incarnation !== incarnation || head.deleted) return numbers
  const times = new Map(own.map(({ kept }) => [kept.version, kept.atMs]))
  for (const slot of own) {
    const { kept } = slot
    if (isLost(kept)) continue
    // Of two states with one number, the later one is of the present log.
    if (times.get(kept.version) === kept.atMs && !(await isMissingFromLog(store, head, kept))) continue
    let version = kept.version + LOST_STEP
    while ((times.get(version) ?? kept.atMs) !== kept.atMs) version += LOST_STEP
    times.set(version, kept.atMs)
    numbers.set(slot, version)
  }
  return numbers
}

/** Where the log has been cut or is damaged, it has no other content for the number. */
async function isMissingFromLog(store: Store, head: DocumentHead, { version, atMs }: Kept): Promise<boolean> {
  if (version <= head.compactedVersion) return false
  if (version > head.version) return true
  const [entry] = (await unlessDamaged(store.log(head.key, { after: version - 1, limit: 1 }))) ?? []
  return entry?.version === version && originOf(entry).atMs !== atMs
}
