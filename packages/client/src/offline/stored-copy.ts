/** Describes a stored document without decoding it. */
import { refuse } from '@joinery/http-client/common'
import type { ClientContext } from '../document/context.ts'
import { loadReplica } from '../local/load.ts'
import { documentOf, recordPrefix } from '../local/record-listing.ts'
import type { OpenStorage } from '../local/storage-provider.ts'
import { isMadeBy } from '../local/unsent.ts'
import type { Revision } from './catalog.ts'
import { collectionOf, type Settings } from './settings.ts'

export interface StoredCopy {
  /** 0 if the device has no copy. */
  readonly bytes: number
  readonly parts: readonly Uint8Array[]
  readonly revision: Revision | undefined
  /** The server store that last had the document. */
  readonly storeId: string | undefined
  readonly openedAtMs: number | undefined
  readonly hasPending: boolean
  readonly hasStashed: boolean
  /** Whether the server has lost changes of this copy, or may have. */
  readonly isLacking: boolean
}

/** Throws `CLIENT_STORAGE` if the client has no storage. */
export async function requireStorage(context: ClientContext): Promise<OpenStorage> {
  return (await context.storage()) ?? refuse('CLIENT_STORAGE', 'keepOffline() requires a client with a `storage`')
}

export async function readCopy(context: ClientContext, id: string): Promise<StoredCopy> {
  const { found, parts, position, pending, leftBehind, stashed } = await loadReplica(await requireStorage(context), {
    id,
    context,
  })
  return {
    bytes: [...parts, ...leftBehind].reduce((sum, { length }) => sum + length, 0),
    parts,
    revision: position,
    storeId: found?.storeId ?? position?.storeId,
    openedAtMs: found?.openedAtMs,
    hasPending: [...pending, ...leftBehind].some((change) => isMadeBy(change, context.nodeId)),
    hasStashed: stashed.length > 0,
    isLacking: Boolean(found?.access?.lacking),
  }
}

/** Returns the collections' documents that have a record in the storage. */
export async function storedIds(context: ClientContext, settings: Settings): Promise<Set<string>> {
  const { store } = await requireStorage(context)
  const records = await store.values(recordPrefix(context.scope))
  return new Set(records.map(({ name }) => documentOf(name)).filter((id) => collectionOf(settings, id)))
}
