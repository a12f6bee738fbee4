import { compareUtf8 } from '@joinery/core'
import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { ReceiptKey, Transaction } from '../common/adapter.ts'
import { firstIndex } from '../common/first-index.ts'
import { positionTaken } from '../common/rules.ts'
import { type Arrival, Arrivals } from './arrivals.ts'

interface MemoryDocument {
  head: DocumentHead
  /** Changes of the current incarnation, ascending by version. */
  log: Arrival[]
  tombstone?: Arrival | undefined
  snapshot?: StoredSnapshot | undefined
}

/** A tenant's data. `ids` is sorted in UTF-8 byte order for listings. */
interface MemoryTenant {
  readonly documents: Map<string, MemoryDocument>
  readonly ids: string[]
  readonly arrivals: Arrivals
}

/** The data of an in-memory store. Writes modify it in place, which is safe because they validate first. */
export class Medium implements Transaction {
  storeId: string | undefined
  open = false
  #lastPosition = 0
  readonly receipts: Map<string, Receipt> = new Map()
  readonly values: Map<string, string> = new Map()
  readonly tenants: Map<string, MemoryTenant> = new Map()

  document({ tenant, id }: DocumentKey): MemoryDocument | undefined {
    return this.tenants.get(tenant)?.documents.get(id)
  }

  head(key: DocumentKey): DocumentHead | undefined {
    return this.document(key)?.head
  }

  setHead(head: DocumentHead): void {
    const { tenant: name, id } = head.key
    const document = this.document(head.key)
    if (document) {
      document.head = head
      return
    }
    const tenant = this.tenants.get(name) ?? { documents: new Map(), ids: [], arrivals: new Arrivals() }
    this.tenants.set(name, tenant)
    tenant.documents.set(id, { head, log: [] })
    const index = firstIndex(tenant.ids, (other) => compareUtf8(other, id) < 0)
    tenant.ids.splice(index, 0, id)
  }

  /** Sets the last used log position. */
  skipTo(position: number): void {
    this.#lastPosition = position
  }

  nextPosition(): number {
    return this.#lastPosition + 1
  }

  putEntry(entry: LogEntry, isTombstone: boolean): void {
    const arrival: Arrival = { entry: copyEntry(entry), gone: false }
    const document = this.document(entry.key)!
    if (isTombstone) document.tombstone = arrival
    else document.log.push(arrival)
    this.tenants.get(entry.key.tenant)!.arrivals.insert(arrival)
    this.#lastPosition = Math.max(this.#lastPosition, entry.position)
  }

  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void {
    this.document(key)!.snapshot = copySnapshot(snapshot)
  }

  cutLog({ key }: DocumentHead, upTo: number): void {
    const document = this.document(key)!
    const cut = document.log.filter(({ entry }) => entry.version <= upTo)
    document.log = document.log.slice(cut.length)
    this.tenants.get(key.tenant)!.arrivals.drop(cut)
  }

  dropContent({ key }: DocumentHead): void {
    const document = this.document(key)!
    const { tombstone, log } = document
    this.tenants.get(key.tenant)!.arrivals.drop(tombstone ? [tombstone, ...log] : log)
    Object.assign(document, { log: [], tombstone: undefined, snapshot: undefined })
  }

  requireFree({ tenant, id }: DocumentKey, entries: readonly LogEntry[]): void {
    for (const { position } of entries) {
      const [found] = this.tenants.get(tenant)?.arrivals.after(position - 1, 1) ?? []
      if (found?.position === position && found.key.id !== id) throw positionTaken(position)
    }
  }

  putReceipt(receipt: Receipt): void {
    this.receipts.set(receiptName(receipt), { ...receipt })
  }

  /** Deletes expired receipts and returns the count. */
  purgeReceipts(nowMs: number): number {
    const before = this.receipts.size
    for (const [name, { expiresAtMs }] of this.receipts) {
      if (expiresAtMs !== undefined && expiresAtMs <= nowMs) this.receipts.delete(name)
    }
    return before - this.receipts.size
  }

  setValue(name: string, value: string | undefined): void {
    if (value === undefined) this.values.delete(name)
    else this.values.set(name, value)
  }
}

export function copyEntry({ key, version, position, incarnation, change, attributes }: LogEntry): LogEntry {
  const { tenant, id } = key
  return { key: { tenant, id }, version, position, incarnation, change: copyBytes(change), attributes }
}

export function copySnapshot(snapshot: StoredSnapshot): StoredSnapshot {
  return { ...snapshot, bytes: copyBytes(snapshot.bytes) }
}

/** Copies bytes into a plain `Uint8Array`. `slice` would not copy a Node `Buffer`. */
function copyBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes)
}

/** Returns an unambiguous map key for a receipt. */
export function receiptName({ tenant, scope, key }: ReceiptKey): string {
  return JSON.stringify([tenant, scope, key])
}
