import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Transaction } from '../common/adapter.ts'

/** A tenant's row, as read at the start of the transaction. */
export interface FoundTenant {
  readonly number: number
  readonly lastPosition: number
}

export interface TenantState {
  readonly name: string
  readonly number: number
  /** The last position that was read. New positions are stored relative to it. */
  readonly basePosition: number
  lastPosition: number
  newDocuments: number
  /** All new entries, including those that a later write of this transaction removes. */
  readonly entries: LogEntry[]
}

interface DocumentState {
  readonly tenant: TenantState
  /** New documents count down from -1, and get their numbers when they are stored. */
  readonly number: number
  /** Changes with every update of the row. Null for a new document. */
  readonly rowVersion: string | null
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
  readonly rowVersion: string
  readonly head: DocumentHead
}

/**
 * The in-memory state of a batch of writes. It is loaded at the start of the transaction, the writes are applied to it
 * in order, and the accumulated changes are then stored in bulk.
 */
export class PostgresTransaction implements Transaction {
  readonly #tenants = new Map<string, TenantState>()
  readonly #documents = new Map<string, DocumentState>()
  readonly #receipts = new Map<string, Receipt>()
  /** Values to set. `undefined` deletes a value. */
  readonly values: Map<string, string | undefined> = new Map()
  /** The new document versions to announce to other servers. */
  readonly commits: { readonly key: DocumentKey; readonly version: number }[] = []
  /** Tenants that the writes need but that were not found. If there are any, the transaction must be restarted. */
  readonly missingTenants: string[] = []
  /** Whether an import keeps its positions, which must therefore not move. */
  keepsPositions = false

  constructor(tenants: ReadonlyMap<string, FoundTenant>, documents: readonly FoundDocument[]) {
    for (const [name, found] of tenants) this.#tenants.set(name, tenantState(name, found))
    for (const found of documents) {
      const { key } = found.head
      this.#documents.set(nameOf(key), documentState(this.tenant(key.tenant), found))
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
      tenant = tenantState(name, { number: 0, lastPosition: 0 })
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
      tenant.newDocuments += 1
      this.#documents.set(nameOf(key), documentState(tenant, { number: -tenant.newDocuments, rowVersion: null, head }))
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
    tenant.entries.push(entry)
    entries.push({ entry, isTombstone })
  }

  /** The unique index on positions does the check. */
  requireFree(): void {
    this.keepsPositions = true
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

/** Gives a tenant's new entries the positions under which they were stored, after other servers' entries. */
export function moveEntries({ entries }: TenantState, by: number): void {
  for (const entry of entries) Object.assign(entry, { position: entry.position + by })
}

function tenantState(name: string, { number, lastPosition }: FoundTenant): TenantState {
  return { name, number, basePosition: lastPosition, lastPosition, newDocuments: 0, entries: [] }
}

function documentState(
  tenant: TenantState,
  { number, rowVersion, head }: Pick<DocumentState, 'number' | 'rowVersion' | 'head'>,
): DocumentState {
  const rest = { isChanged: false, dropsLog: false, cutsUpTo: 0, entries: [], snapshot: undefined }
  return { tenant, number, rowVersion, head, ...rest }
}

/** Returns an unambiguous map key for a document. */
export function nameOf({ tenant, id }: DocumentKey): string {
  return JSON.stringify([tenant, id])
}
