/**
 * The records of a journal that SQLite has not committed. They are applied to a transaction that stays open, where
 * reads see them without anything being written to the disk. If it is rolled back, they are applied again.
 */
import { type Counters, countUnindexed, indexMany, type LogContext } from '../deferred-index.ts'
import { rollBack, type SqliteDatabase } from '../driver.ts'
import type { JournalRecord, Records } from './records.ts'

export interface BacklogContext extends LogContext {
  readonly database: SqliteDatabase
}

interface OpenTransaction {
  /** The offset of the first record that is not applied. */
  applied: number
  /** The number of the last applied record. */
  transactions: number
  /** The counters to restore on a rollback. */
  readonly before: Pick<Counters, 'lastEntry' | 'indexedTo' | 'unindexedBytes'>
}

export class Backlog {
  readonly records: Records
  readonly #context: BacklogContext
  /** The offset of the first record that is not committed. */
  #start: number
  #open: OpenTransaction | undefined

  /** @param recovered the records that the database lacks. The counters advance past them. */
  constructor(context: BacklogContext, records: Records, recovered: readonly JournalRecord[] = []) {
    const { counters } = context
    this.#context = context
    this.records = records
    this.#start = recovered[0]?.offset ?? records.end
    counters.transactions += recovered.length
    counters.lastPosition = recovered.at(-1)?.rows.at(-1)?.position ?? counters.lastPosition
  }

  /** The size of the records that reads cannot see yet. */
  get unappliedBytes(): number {
    return this.records.end - (this.#open?.applied ?? this.#start)
  }

  /** Makes all records visible to reads. */
  apply(): void {
    try {
      if (this.#wasRolledBack()) this.#rollBack()
      if (this.unappliedBytes > 0) this.#insert(this.#open ?? this.#begin())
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
    this.#start = this.records.end
    this.#open = undefined
  }

  /** Drops the records, which must be committed and flushed. */
  rewind(token: Uint8Array): void {
    this.records.rewind(token)
    this.#start = this.records.end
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
    this.#open = { applied: this.#start, transactions, before: { lastEntry, indexedTo, unindexedBytes } }
    return this.#open
  }

  #insert(open: OpenTransaction): void {
    const { statements, counters } = this.#context
    const versions = new Map<number, { readonly first: number; readonly last: number }>()
    for (const { rows } of this.records.read(open.applied)) {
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
    open.applied = this.records.end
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
