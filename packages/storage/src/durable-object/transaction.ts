import type { DocumentHead, LogEntry, StoreError } from '@joinery/sync'
import { valueChecksum } from '../common/checksums.ts'
import { toBytes, toText } from '../common/text.ts'
import type { LogContext } from '../sqlite/deferred-index.ts'
import { SqliteTransaction } from '../sqlite/transaction.ts'
import { LateRefusal } from './failure.ts'

/** Skips unchanged values. In a full database, refuses new documents and changes but allows what frees space. */
export class ObjectTransaction extends SqliteTransaction {
  readonly #context: LogContext
  readonly #full: StoreError | undefined
  readonly #mayUseReserve: (entry: LogEntry) => boolean

  constructor(context: LogContext, full: StoreError | undefined, mayUseReserve: (entry: LogEntry) => boolean) {
    super(context)
    this.#context = context
    this.#full = full
    this.#mayUseReserve = mayUseReserve
  }

  override setHead(head: DocumentHead, before: DocumentHead | undefined): void {
    if (before === undefined) this.#requireSpace()
    super.setHead(head, before)
  }

  override putEntry(entry: LogEntry, isTombstone: boolean): void {
    if (this.#full && !isTombstone && !this.#mayUseReserve(entry)) this.#requireSpace()
    super.putEntry(entry, isTombstone)
  }

  override setValue(name: string, value: string | undefined): void {
    if (value === undefined || !this.#hasValue(name, value)) super.setValue(name, value)
  }

  #hasValue(name: string, value: string): boolean {
    const row = this.#context.statements.value.get(toBytes(name)) as { value: Uint8Array; checksum: number } | undefined
    return row?.checksum === valueChecksum(name, value) && toText(row.value) === value
  }

  #requireSpace(): void {
    if (this.#full) throw new LateRefusal(this.#full.message, { cause: this.#full })
  }
}
