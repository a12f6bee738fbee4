/** Measures what a tenant has stored. */
import { readLog, type Store, type StoredUse } from '@joinery/sync'
import { companionTenant, pages } from '@joinery/sync/internal'
import { unlessDamaged } from '../../documents/watched-store.ts'

const PAGE = 100

/** Measures a tenant's storage. Internal documents, such as named versions, count toward bytes only. */
export async function measureUse(store: Store, tenant: string): Promise<StoredUse> {
  const useOf = (name: string): Promise<StoredUse> => store.usage?.(name) ?? readUse(store, name)
  const [own, companions] = await Promise.all([useOf(tenant), useOf(companionTenant(tenant))])
  return { documents: own.documents, bytes: own.bytes + companions.bytes }
}

/** Measures usage by reading every document, for stores that do not implement `usage`. */
async function readUse(store: Store, tenant: string): Promise<StoredUse> {
  let [documents, bytes] = [0, 0]
  for await (const page of pages({ limit: PAGE }, (next) => store.documents(tenant, next))) {
    documents += page.items.length
    for (const head of page.items) {
      const entries = (await unlessDamaged(readLog(store, head, { after: head.compactedVersion }))) ?? []
      bytes += (await unlessDamaged(store.snapshot(head.key)))?.bytes.length ?? 0
      for (const { change } of entries) bytes += change.length
    }
  }
  return { documents, bytes }
}
