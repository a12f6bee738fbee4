import type { DocumentHead, LogEntry, StoreError } from '@joinery/sync'
import type { Write } from '../common/adapter.ts'
import { entryChecksum, valueChecksum } from '../common/checksums.ts'
import { toBytes, toText } from '../common/text.ts'
import { SqliteTransaction } from '../sqlite/transaction.ts'
import { LateRefusal } from './failure.ts'
import type { Entry } from './log/packing.ts'
import { appendEntries, cutEntries } from './log/writes.ts'
import type { OpenedStore } from './open.ts'

/**
 * Stores the entries of a write together, and skips unchanged values. In a full database, refuses new documents and
 * changes but allows what frees space.
 */
export class ObjectTransaction extends SqliteTransaction {
  readonly #context: OpenedStore
  readonly #full: StoreError | undefined
  readonly #mayUseReserve: (entry: LogEntry) => boolean
  /** The entries of the current write. */
  readonly #entries: Entry<Uint8Array>[] = []
  #makesRoom = false

  constructor(context: OpenedStore, full: StoreError | undefined, mayUseReserve: (entry: LogEntry) => boolean) {
    super(context)
    this.#context = context
    this.#full = full
    this.#mayUseReserve = mayUseReserve
  }

  /** Runs a write, and returns its result. */
  apply(write: Write<SqliteTransaction>): unknown {
    try {
      this.#makesRoom = this.#full !== undefined && write.makesRoom?.(this) === true
      const result = write.run(this)
      if (this.#entries.length > 0) appendEntries(this.#context.sql, this.#entries.splice(0))
      return result
    } finally {
      this.#context.log.invalidate()
    }
  }

  override setHead(head: DocumentHead, before: DocumentHead | undefined): void {
    if (before === undefined) this.#requireSpace()
    super.setHead(head, before)
  }

  override putEntry(entry: LogEntry, isTombstone: boolean): void {
    if (this.#full && !isTombstone && !this.#mayUseReserve(entry)) this.#requireSpace()
    const { version, position, change } = entry
    const { document, tenant } = this.ids
    const [ends, attributes] = [isTombstone ? toBytes(entry.incarnation) : null, toBytes(entry.attributes)]
    this.#entries.push({
      document,
      version,
      tenant,
      position,
      ends,
      checksum: entryChecksum(entry),
      attributes,
      change,
    })
    const { counters } = this.#context
    counters.lastPosition = Math.max(counters.lastPosition, position)
  }

  override cutLog(_: DocumentHead, upTo: number): void {
    this.#keepLastPosition()
    cutEntries(this.#context.sql, this.ids.document, upTo)
  }

  override dropContent(): void {
    this.#keepLastPosition()
    super.dropContent()
  }

  override setValue(name: string, value: string | undefined): void {
    if (value === undefined || !this.#hasValue(name, value)) super.setValue(name, value)
  }

  /** Deleting the newest entry must not free its position. */
  #keepLastPosition(): void {
    const { sql, counters } = this.#context
    sql.exec('UPDATE joinery_store SET last_position = ?1 WHERE last_position < ?1', counters.lastPosition)
  }

  #hasValue(name: string, value: string): boolean {
    const row = this.#context.statements.value.get(toBytes(name)) as { value: Uint8Array; checksum: number } | undefined
    return row?.checksum === valueChecksum(name, value) && toText(row.value) === value
  }

  #requireSpace(): void {
    if (this.#full && !this.#makesRoom) throw new LateRefusal(this.#full.message, { cause: this.#full })
  }
}
