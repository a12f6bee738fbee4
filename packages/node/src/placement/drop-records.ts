/** Stores the engine's records of the shards from which documents were dropped. */
import { ownValuePrefix, type Store } from '@joinery/sync'
import type { DropRecord } from '@joinery/sync/placement'

const PREFIX = `${ownValuePrefix}node/drops/`

export async function loadDropRecords(store: Store): Promise<DropRecord[]> {
  return (await store.values(PREFIX)).map(({ name, value }) => ({ name: name.slice(PREFIX.length), value }))
}

export async function saveDropRecords(store: Store, records: readonly DropRecord[]): Promise<void> {
  for (const { name, value } of records) await store.setValue(PREFIX + name, value)
}
