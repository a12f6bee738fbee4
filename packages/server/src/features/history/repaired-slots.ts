/** Recovers a saved version after a repair. Each version is one snapshot, so it survives entirely or not at all. */
import { openSnapshot } from '@joinery/core'
import type { DocumentHead, Store } from '@joinery/sync'
import { originOf } from './origin.ts'
import type { Kept } from './thinning.ts'

const RECOVERED_NAME = 'Recovered after damage'

/** Recovered versions are numbered from here, above any number used by a log or by `lost-versions.ts`. */
const RECOVERED_VERSION = 9e14

/**
 * Returns the saved version that survived a repair, if any. Without metadata, it is assumed to be a named version.
 * @param described the version's metadata, or undefined if the head was damaged.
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
