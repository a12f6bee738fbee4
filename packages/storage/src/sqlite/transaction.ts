import type { Commit, DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Transaction } from '../common/adapter.ts'
import {
  entryChecksum,
  headChecksum,
  receiptChecksum,
  snapshotChecksum,
  type Unchecked,
  valueChecksum,
} from '../common/checksums.ts'
import { plainLength } from '../common/compression.ts'
import { positionTaken } from '../common/rules.ts'
import { type HeadRow, headOf } from '../common/sql-reads.ts'
import { toBytes } from '../common/text.ts'
import { countUnindexed, indexAll, type LogContext } from './deferred-index.ts'
import type { Statements } from './statements.ts'

/** The row ids by which other tables refer to a document and its tenant. */
export interface RowIds {
  readonly document: number
  readonly tenant: number
}

/** The state in which a commit expects its document. */
export type Expectation = Pick<Commit, 'key' | 'expectedVersion' | 'incarnation'>

/** Returns the row ids of a commit's document if it has the expected version and incarnation. */
export function findAppendable(
  { appendable }: Statements,
  { key, expectedVersion, incarnation }: Expectation,
): RowIds | undefined {
  return appendable.get(toBytes(key.tenant), toBytes(key.id), expectedVersion, toBytes(incarnation)) as
    | RowIds
    | undefined
}

/** Implements `Transaction` with SQL statements. The caller runs BEGIN and COMMIT. */
export class SqliteTransaction implements Transaction {
  readonly #context: LogContext
  /** The row ids of the current write's document and tenant. */
  #ids: RowIds | undefined
  #tenantName: string | undefined
  /** Whether the current write's entries are indexed immediately instead of deferred. */
  #indexesAtOnce = false

  constructor(context: LogContext) {
    this.#context = context
  }

  head({ tenant, id }: DocumentKey): Unchecked<DocumentHead> | undefined {
    const row = this.#context.statements.head.get(toBytes(tenant), toBytes(id)) as (HeadRow & RowIds) | undefined
    this.#found(tenant, row)
    return row && headOf(tenant, row)
  }

  append(commit: Commit): boolean {
    const { key, expectedVersion, entries } = commit
    const { statements } = this.#context
    const row = findAppendable(statements, commit)
    this.#found(key.tenant, row)
    if (row) statements.appendDocument.run(expectedVersion + entries.length, entries.length, row.document)
    return row !== undefined
  }

  #found(tenant: string, ids: RowIds | undefined): void {
    this.#ids = ids
    this.#tenantName = ids && tenant
    this.#indexesAtOnce = false
  }

  setHead(head: DocumentHead, before: DocumentHead | undefined): void {
    const { statements, counters } = this.#context
    const { key, version, incarnation, deleted, attributes, snapshotVersion, compactedVersion } = head
    const texts = [toBytes(incarnation), toBytes(attributes)] as const
    const columns = [version, deleted ? 1 : 0, snapshotVersion, compactedVersion, ...texts, headChecksum(head)]
    if (before) {
      statements.setDocument.run(...columns, this.#ids!.document)
      return
    }
    const tenant = this.#tenant(key.tenant)
    counters.lastDocument += 1
    statements.addDocument.run(...columns, counters.lastDocument, tenant, toBytes(key.id))
    this.#ids = { document: counters.lastDocument, tenant }
    this.#tenantName = key.tenant
  }

  /** The row ids of the document that the current write has found or created. */
  protected get ids(): RowIds {
    return this.#ids!
  }

  /** Returns a tenant's row id, inserting the tenant if it is missing. */
  #tenant(name: string): number {
    if (name === this.#tenantName) return this.#ids!.tenant
    const bytes = toBytes(name)
    this.#context.statements.addTenant.run(bytes)
    return (this.#context.statements.tenant.get(bytes) as { tenant: number }).tenant
  }

  nextPosition(): number {
    return this.#context.counters.lastPosition + 1
  }

  putEntry(stored: LogEntry, isTombstone: boolean): void {
    const { version, position, incarnation, change, attributes } = stored
    const { statements, counters } = this.#context
    const { document, tenant } = this.#ids!
    const ends = isTombstone ? toBytes(incarnation) : null
    const unindexed = this.#indexesAtOnce ? null : 1
    const text = toBytes(attributes)
    const checksum = entryChecksum(stored)
    const added = statements.addEntry.run(position, document, version, tenant, ends, change, text, checksum, unindexed)
    const entry = Number(added.lastInsertRowid)
    counters.lastPosition = Math.max(counters.lastPosition, position)
    if (unindexed) countUnindexed(counters, entry, change.length)
    else counters.lastEntry = counters.indexedTo = entry
  }

  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void {
    const { version, bytes, attributes } = snapshot
    const checksum = snapshotChecksum(key, snapshot)
    this.#context.statements.putSnapshot.run(
      this.#ids!.document,
      version,
      bytes,
      toBytes(attributes),
      checksum,
      plainLength(bytes) ?? null,
    )
  }

  cutLog(_: DocumentHead, upTo: number): void {
    const { statements, counters } = this.#context
    const { document } = this.#ids!
    statements.cutLog.run(document, upTo)
    statements.cutUnindexedLog.run(counters.indexedTo, document, upTo)
  }

  dropContent(): void {
    const { statements, counters } = this.#context
    const { document } = this.#ids!
    statements.dropLog.run(document)
    statements.dropUnindexedLog.run(counters.indexedTo, document)
    statements.dropSnapshot.run(document)
  }

  /** Removes documents, including their heads. */
  forget(keys: readonly DocumentKey[]): void {
    for (const key of keys) {
      if (!this.head(key)) continue
      this.dropContent()
      this.#context.statements.dropDocument.run(this.#ids!.document)
    }
  }

  requireFree({ tenant }: DocumentKey, entries: readonly LogEntry[]): void {
    // Index all entries now: imported positions can be out of order, and searching or sorting them needs the index.
    indexAll(this.#context)
    this.#indexesAtOnce = true
    const name = toBytes(tenant)
    for (const { position } of entries) {
      const row = this.#context.statements.positionTaken.get(name, position) as Pick<RowIds, 'document'> | undefined
      if (row && row.document !== this.#ids?.document) throw positionTaken(position)
    }
  }

  putReceipt(receipt: Receipt): void {
    const { tenant, scope, key, requestHash, answer, expiresAtMs = null } = receipt
    const texts = [scope, key, requestHash, answer].map(toBytes)
    this.#context.statements.putReceipt.run(this.#tenant(tenant), ...texts, expiresAtMs, receiptChecksum(receipt))
  }

  setValue(name: string, value: string | undefined): void {
    const { statements } = this.#context
    if (value === undefined) statements.dropValue.run(toBytes(name))
    else statements.putValue.run(toBytes(name), toBytes(value), valueChecksum(name, value))
  }

  /** Deletes up to `limit` expired receipts and returns the count. */
  purgeReceipts(nowMs: number, limit: number): number {
    return Number(this.#context.statements.purgeReceipts.run(nowMs, limit).changes)
  }
}
