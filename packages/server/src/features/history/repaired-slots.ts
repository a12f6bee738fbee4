/** Determines a slot's content after a repair. A slot holds one snapshot, so it survives entirely or not at all. */
import { openSnapshot } from '@joinery/core'
import type { DocumentHead, Store } from '@joinery/sync'
import { originOf } from './origin.ts'
import type { Kept } from './thinning.ts'

const RECOVERED_NAME = 'Recovered after damage'

/** A recovered version's number is this plus its slot number, beyond any log or `lost-versions.ts` number. */
const RECOVERED_VERSION = 9e14

/**
 * Returns the version in a repaired slot, if any. If its metadata was lost, it gets a name in case it had one.
 * @param described the slot's metadata, or undefined if the head was damaged.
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
