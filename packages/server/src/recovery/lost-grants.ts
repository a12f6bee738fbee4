/**
 * Flags the documents that a backup omitted. Their grants are lost, and their files may be newer than the copy that a
 * device re-uploads. Each flag is an ordinary store value, so later backups keep it. A flag applies only while its
 * document is missing.
 */
import { type DamagedRecord, DamagedRecordError, type DocumentKey, type Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { unlessDamaged } from '../documents/watched-store.ts'
import { sha256 } from '../sha256.ts'
import { MARKED, settingKinds } from '../values/setting-kinds.ts'

export const markOf = ({ tenant, id }: DocumentKey): string =>
  settingKinds.lostGrants.prefix + sha256('base64url', JSON.stringify([tenant, id]))

/** Returns the keys of the documents that the damaged records belong to. */
export function documentsAmong(records: readonly DamagedRecord[]): DocumentKey[] {
  return records.flatMap(({ type, tenant, id }) =>
    type === 'value' || type === 'receipt' || isCompanionTenant(tenant) ? [] : [{ tenant, id }],
  )
}

/** Writes a lost-grants mark for each of the given documents that is missing from the store. */
export async function markLostGrants(store: Store, keys: Iterable<DocumentKey>): Promise<void> {
  for (const key of keys)
    if ((await unlessDamaged(store.head(key))) === undefined) await store.setValue(markOf(key), MARKED)
}

export function hasLostGrants(store: Pick<Store, 'value'>, key: DocumentKey): Promise<boolean> {
  return hasMark(store, markOf(key))
}

export async function hasMark(store: Pick<Store, 'value'>, mark: string): Promise<boolean> {
  try {
    return (await store.value(mark)) !== undefined
  } catch (error) {
    if (!(error instanceof DamagedRecordError)) throw error
    return true
  }
}
