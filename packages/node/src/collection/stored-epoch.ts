/** Keeps a node's epoch in its store. The value is no internal one, because a backup must carry it. */
import type { Store } from '@joinery/sync'
import type { EpochRecord } from '@joinery/sync/placement'

/** Ends with the version of the format. */
const VALUE = 'node/epoch/1'

export async function loadEpoch(store: Store): Promise<EpochRecord | undefined> {
  const value = await store.value(VALUE)
  return value === undefined ? undefined : (JSON.parse(value) as EpochRecord)
}

export function saveEpoch(store: Store, record: EpochRecord): Promise<void> {
  return store.setValue(VALUE, JSON.stringify(record))
}
