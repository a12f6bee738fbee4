/** What a slot holds after a repair. Its content is one snapshot, so the repair has kept all of it or nothing. */
import { openSnapshot } from '@joinery/core'
import type { DocumentHead, Store } from '@joinery/sync'
import { originOf } from './origin.ts'
import type { Kept } from './slots.ts'

const RECOVERED_NAME = 'Recovered after damage'

/** The number of the slot is added to this. Neither a log nor `lost-versions.ts` reaches it. */
const RECOVERED_VERSION = 9e14

/**
 * Returns undefined if the slot is empty. A version whose description was lost may have had a name, so it gets one.
 * @param described is undefined if the head was damaged.
 */
export async function keptAfterRepair(
  store: Store,
  { key, version }: DocumentHead,
  described: { readonly kept?: Kept } | undefined,
): Promise<Kept | undefined> {
  const [entry] = await store.log(key, { after: version - 1, limit: 1 })
  if (entry?.version !== version || [...openSnapshot(entry.change).version.entries()].length === 0) return undefined
  if (described !== undefined) return described.kept
  const { atMs } = originOf(entry)
  const number = Number(key.id.slice(key.id.lastIndexOf('/') + 1))
  return {
    version: RECOVERED_VERSION + number,
    atMs,
    bytes: entry.change.length,
    name: RECOVERED_NAME,
    namedAtMs: atMs,
  }
}
