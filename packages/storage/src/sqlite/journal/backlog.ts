/**
 * The records of a journal that SQLite has not committed. They are applied to a transaction that stays open, where
 * reads see them without anything being written to the disk. If it is rolled back, they are applied again.
 */
import { type Counters, countUnindexed, indexMany, type LogContext } from '../deferred-index.ts'
import { rollBack, type SqliteDatabase } from '../driver.ts'
import type { JournalRecord } from './records.ts'

export interface BacklogContext extends LogContext {
  readonly database: SqliteDatabase
}

interface OpenTransaction {
  /** The number of records that are applied. */
  applied: number
  /** The number of the last applied record. */
  transactions: number
  /** The counters to restore on a rollback. */
  readonly before: Pick<Counters, 'lastEntry' | 'indexedTo' | 'unindexedBytes'>
}

export class Backlog {
  readonly #context: BacklogContext
  #records: JournalRecord[] = []
  #open: OpenTransaction | undefined

  constructor(context: BacklogContext, recovered: readonly JournalRecord[] = []) {
    this.#context = context
    this.add(recovered)
  }

  /** Takes durable records that continue the database. The counters advance past them. */
  add(records: readonly JournalRecord[]): void {
    const { counters } = this.#context
    for (const record of records) {
      this.#records.push(record)
      counters.transactions = record.transaction
      counters.lastPosition = record.rows.at(-1)?.position ?? counters.lastPosition
    }
  }

  /** Makes all records visible to reads. */
  apply(): void {
    try {
      if (this.#wasRolledBack()) this.#rollBack()
      if (this.#records.length > (this.#open?.applied ?? 0)) this.#insert(this.#open ?? this.#begin())
    } catch (error) {
      this.#rollBack()
      throw error
    }
  }

  /** Commits all records, without a flush. No transaction is open afterwards, even if this throws. */
  commit(): void {
    this.apply()
    if (this.#open === undefined) return
    try {
      indexMany(this.#context)
      this.#saveCounters()
      this.#context.statements.commit.run()
    } catch (error) {
      this.#rollBack()
      throw error
    }
    this.#records = []
    this.#open = undefined
  }

  /** SQLite rolls back by itself after some errors, including those of reads. */
  #wasRolledBack(): boolean {
    if (this.#open === undefined) return false
    const row = this.#context.statements.transactions.get() as Pick<Counters, 'transactions'>
    return row.transactions !== this.#open.transactions
  }

  #begin(): OpenTransaction {
    const { lastEntry, indexedTo, unindexedBytes, transactions } = this.#context.counters
    this.#context.statements.begin.run()
    this.#open = { applied: 0, transactions, before: { lastEntry, indexedTo, unindexedBytes } }
    return this.#open
  }

  #insert(open: OpenTransaction): void {
    const { statements, counters } = this.#context
    const versions = new Map<number, { readonly first: number; readonly last: number }>()
    for (const { rows } of this.#records.slice(open.applied)) {
      for (const { position, document, version, tenant, change, attributes, checksum } of rows) {
        const added = statements.addEntry.run(
          position,
          document,
          version,
          tenant,
          null,
          change,
          attributes,
          checksum,
          1,
        )
        countUnindexed(counters, Number(added.lastInsertRowid), change.length)
        versions.set(document, { first: versions.get(document)?.first ?? version, last: version })
      }
    }
    for (const [document, { first, last }] of versions) statements.appendDocument.run(last, last - first + 1, document)
    this.#saveCounters()
    open.applied = this.#records.length
    open.transactions = counters.transactions
  }

  #saveCounters(): void {
    const { statements, counters } = this.#context
    statements.saveCounters.run(counters.transactions, counters.lastPosition, counters.indexedTo)
  }

  #rollBack(): void {
    rollBack(this.#context.database)
    Object.assign(this.#context.counters, this.#open?.before)
    this.#open = undefined
  }
}
