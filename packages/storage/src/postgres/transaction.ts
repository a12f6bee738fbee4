import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Transaction } from '../common/adapter.ts'

export interface TenantState {
  readonly number: number
  lastPosition: number
  /** The highest document number assigned in this tenant. */
  lastDocument: number
}

interface DocumentState {
  readonly tenant: TenantState
  readonly number: number
  head: DocumentHead
  isChanged: boolean
  /** Whether to delete the stored log and tombstone. */
  dropsLog: boolean
  /** The version up to which stored log entries will be deleted. */
  cutsUpTo: number
  /** New log entries to insert. */
  entries: { readonly entry: LogEntry; readonly isTombstone: boolean }[]
  /** The new snapshot to store, or `null` to delete the existing one. */
  snapshot: StoredSnapshot | null | undefined
}

/** A document as read at the start of the transaction. */
export interface FoundDocument {
  readonly number: number
  readonly head: DocumentHead
}

/**
 * The in-memory state of a batch of writes. It is loaded at the start of the transaction, the writes are applied to it
 * in order, and the accumulated changes are then stored in bulk.
 */
export class PostgresTransaction implements Transaction {
  readonly #tenants: Map<string, TenantState>
  readonly #documents = new Map<string, DocumentState>()
  readonly #receipts = new Map<string, Receipt>()
  /** Values to set. `undefined` deletes a value. */
  readonly values: Map<string, string | undefined> = new Map()
  /** The new document versions to announce to other servers. */
  readonly commits: { readonly key: DocumentKey; readonly version: number }[] = []
  /** Tenants that the writes need but that were not found. If there are any, the transaction must be restarted. */
  readonly missingTenants: string[] = []

  constructor(tenants: Map<string, TenantState>, documents: readonly FoundDocument[]) {
    this.#tenants = tenants
    for (const { number, head } of documents) {
      this.#documents.set(nameOf(head.key), documentState(tenants.get(head.key.tenant)!, number, head))
    }
  }

  get tenants(): readonly TenantState[] {
    return [...this.#tenants.values()]
  }

  get changed(): readonly DocumentState[] {
    return [...this.#documents.values()].filter(({ isChanged }) => isChanged)
  }

  get receipts(): readonly Receipt[] {
    return [...this.#receipts.values()]
  }

  /** Whether there is nothing to store, for example because every write was rejected. */
  get isUnchanged(): boolean {
    return this.changed.length === 0 && this.values.size === 0 && this.#receipts.size === 0
  }

  tenant(name: string): TenantState {
    let tenant = this.#tenants.get(name)
    if (!tenant) {
      this.missingTenants.push(name)
      tenant = { number: 0, lastPosition: 0, lastDocument: 0 }
      this.#tenants.set(name, tenant)
    }
    return tenant
  }

  #document(key: DocumentKey): DocumentState {
    return this.#documents.get(nameOf(key))!
  }

  head(key: DocumentKey): DocumentHead | undefined {
    return this.#documents.get(nameOf(key))?.head
  }

  setHead(head: DocumentHead, before: DocumentHead | undefined): void {
    const { key, version } = head
    if (!before) {
      const tenant = this.tenant(key.tenant)
      tenant.lastDocument += 1
      this.#documents.set(nameOf(key), documentState(tenant, tenant.lastDocument, head))
    }
    Object.assign(this.#document(key), { head, isChanged: true })
    if (version !== before?.version) this.commits.push({ key, version })
  }

  nextPosition(tenant: string): number {
    return this.tenant(tenant).lastPosition + 1
  }

  putEntry(entry: LogEntry, isTombstone: boolean): void {
    const { entries, tenant } = this.#document(entry.key)
    tenant.lastPosition = Math.max(tenant.lastPosition, entry.position)
    entries.push({ entry, isTombstone })
  }

  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void {
    this.#document(key).snapshot = snapshot
  }

  cutLog({ key }: DocumentHead, upTo: number): void {
    const document = this.#document(key)
    document.cutsUpTo = upTo
    document.entries = document.entries.filter(({ entry, isTombstone }) => isTombstone || entry.version > upTo)
  }

  dropContent({ key }: DocumentHead): void {
    Object.assign(this.#document(key), { dropsLog: true, entries: [], snapshot: null })
  }

  /** Stores a receipt, replacing any earlier one with the same key. */
  putReceipt(receipt: Receipt): void {
    this.tenant(receipt.tenant)
    this.#receipts.set(JSON.stringify([receipt.tenant, receipt.scope, receipt.key]), receipt)
  }

  setValue(name: string, value: string | undefined): void {
    this.values.set(name, value)
  }
}

function documentState(tenant: TenantState, number: number, head: DocumentHead): DocumentState {
  const rest = { isChanged: false, dropsLog: false, cutsUpTo: 0, entries: [], snapshot: undefined }
  return { tenant, number, head, ...rest }
}

/** Returns an unambiguous map key for a document. */
export function nameOf({ tenant, id }: DocumentKey): string {
  return JSON.stringify([tenant, id])
}
