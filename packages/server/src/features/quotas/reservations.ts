/** The storage reserved by writes that have passed the quota check but are not committed yet. */
import type { DocumentKey, StoredUse } from '@joinery/sync'

interface Reserved {
  documents: number
  bytes: number
  readonly byId: Map<string, StoredUse>
}

/** Holds at most one reservation per document, because writes to a document run serially. */
export class Reservations {
  readonly #tenants = new Map<string, Reserved>()

  of(tenant: string): StoredUse {
    return this.#tenants.get(tenant) ?? { documents: 0, bytes: 0 }
  }

  add({ tenant, id }: DocumentKey, use: StoredUse): void {
    const reserved = this.#tenants.get(tenant) ?? { documents: 0, bytes: 0, byId: new Map() }
    this.#tenants.set(tenant, reserved)
    reserved.byId.set(id, use)
    reserved.documents += use.documents
    reserved.bytes += use.bytes
  }

  release({ tenant, id }: DocumentKey): void {
    const reserved = this.#tenants.get(tenant)
    const use = reserved?.byId.get(id)
    if (reserved === undefined || use === undefined) return
    reserved.byId.delete(id)
    reserved.documents -= use.documents
    reserved.bytes -= use.bytes
    if (reserved.byId.size === 0) this.#tenants.delete(tenant)
  }
}
