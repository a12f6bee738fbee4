import { compareUtf8 } from '@joinery/core'
import type { DocumentHead } from '@joinery/sync'
import type { Reads, ReceiptKey } from '../common/adapter.ts'
import { firstIndex } from '../common/first-index.ts'
import { copyEntry, copySnapshot, type Medium, receiptName } from './medium.ts'

export const memoryReads: Reads<Medium> = {
  head: (medium, key) => {
    const head = medium.head(key)
    return head && copyHead(head)
  },

  log(medium, key, { after, limit }) {
    const log = medium.document(key)?.log ?? []
    // Log versions are contiguous, so an entry's index follows from the first version.
    const first = log[0]?.entry.version ?? 0
    const from = Math.max(0, after + 1 - first)
    return log.slice(from, from + limit).map(({ entry }) => copyEntry(entry))
  },

  tenantLog: (medium, tenant, { after, limit }) =>
    medium.tenants.get(tenant)?.arrivals.after(after, limit).map(copyEntry) ?? [],

  snapshot(medium, key) {
    const snapshot = medium.document(key)?.snapshot
    return snapshot && copySnapshot(snapshot)
  },

  tombstone(medium, key) {
    const tombstone = medium.document(key)?.tombstone
    return tombstone && copyEntry(tombstone.entry)
  },

  documents(medium, name, { prefix, after, deleted, limit }) {
    const found: DocumentHead[] = []
    const tenant = medium.tenants.get(name)
    if (!tenant) return found
    const from = after !== undefined && compareUtf8(after, prefix) > 0 ? after : prefix
    const first = firstIndex(tenant.ids, (id) => compareUtf8(id, from) < 0)
    for (let i = first; i < tenant.ids.length && found.length < limit; i += 1) {
      const id = tenant.ids[i]!
      if (!id.startsWith(prefix)) break
      const { head } = tenant.documents.get(id)!
      if (id !== after && (deleted || !head.deleted)) found.push(copyHead(head))
    }
    return found
  },

  tenants(medium, { after, limit }) {
    const names = new Set([...medium.tenants.keys(), ...[...medium.receipts.values()].map(({ tenant }) => tenant)])
    const rest = [...names].filter((name) => after === undefined || compareUtf8(name, after) > 0)
    return rest.sort(compareUtf8).slice(0, limit)
  },

  receipt(medium, key) {
    const receipt = medium.receipts.get(receiptName(key))
    return receipt && { ...receipt }
  },

  receipts(medium, tenant, { after, limit }) {
    const own = [...medium.receipts.values()].filter((receipt) => receipt.tenant === tenant)
    const rest = own.filter((receipt) => after === undefined || compare(receipt, after) > 0).sort(compare)
    return rest.slice(0, limit).map((receipt) => ({ ...receipt }))
  },

  value(medium, name) {
    const value = medium.values.get(name)
    return value === undefined ? undefined : { name, value }
  },

  values(medium, prefix) {
    const found = [...medium.values].filter(([name]) => name.startsWith(prefix))
    return found.sort(([a], [b]) => compareUtf8(a, b)).map(([name, value]) => ({ name, value }))
  },
}

type Place = Omit<ReceiptKey, 'tenant'>

function compare(a: Place, b: Place): number {
  return compareUtf8(a.scope, b.scope) || compareUtf8(a.key, b.key)
}

function copyHead(head: DocumentHead): DocumentHead {
  return { ...head, key: { ...head.key } }
}
