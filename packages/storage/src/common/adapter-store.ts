/** Implements `Store` on an adapter. Adds receipts, imports and other server-side features to `BasicStore`. */
import type {
  DocumentKey,
  ImportOptions,
  LogEntry,
  LogOptions,
  Page,
  PageOptions,
  Receipt,
  Store,
  StoredDocument,
} from '@joinery/sync'
import { cursorAfter, idOfCursor } from '@joinery/sync/internal/store'
import type { Adapter, Reads, Transaction } from './adapter.ts'
import {
  checkLogArguments,
  checkPurgeArguments,
  checkReceiptArguments,
  cursorAfterReceipt,
  placeOfCursor,
} from './arguments.ts'
import { BasicStore } from './basic-store.ts'
import { readTombstone } from './checked-reads.ts'
import { checkedEntry, checkedReceipt } from './checked-records.ts'
import { type AdapterStoreOptions, StoreCalls } from './store-calls.ts'
import { checkStoredDocument, documentBytes } from './stored-document.ts'
import { importWrite, receiptsWrite } from './writes.ts'

export function adapterStore<Source, T extends Transaction>(
  adapter: Adapter<Source, T>,
  options: AdapterStoreOptions,
): Store {
  return new AdapterStore(adapter, options)
}

export class AdapterStore<Source, T extends Transaction> extends BasicStore<Source, T, Reads<Source>> implements Store {
  declare readonly watch?: NonNullable<Store['watch']>
  declare readonly turn?: NonNullable<Store['turn']>
  declare readonly usage?: NonNullable<Store['usage']>
  declare readonly scrub?: NonNullable<Store['scrub']>
  declare readonly lost?: NonNullable<Store['lost']>
  declare readonly full?: NonNullable<Store['full']>
  readonly #adapter: Adapter<Source, T>
  readonly #calls: StoreCalls<Source, T, Reads<Source>>
  readonly #purgeReceiptsMax: number

  constructor(
    adapter: Adapter<Source, T>,
    options: AdapterStoreOptions,
    calls: StoreCalls<Source, T, Reads<Source>> = new StoreCalls(adapter, options),
  ) {
    super(adapter.identity, calls)
    this.#adapter = adapter
    this.#calls = calls
    this.#purgeReceiptsMax = options.limits.purgeReceiptsMax
    if (adapter.lost) this.lost = adapter.lost
    if (adapter.full) this.full = adapter.full
    if (adapter.turn) this.turn = (key, isUnheard) => calls.run(() => adapter.turn!(key, isUnheard))
    if (adapter.usage) this.usage = (tenant) => calls.run(() => calls.attempt(() => adapter.usage!(tenant)))
    if (adapter.scrub) this.scrub = () => calls.run(() => calls.attempt(() => adapter.scrub!()))
    if (adapter.watch) {
      this.watch = (listener) => {
        calls.requireOpen()
        return adapter.watch!(listener)
      }
    }
  }

  async tenantLog(tenant: string, options: LogOptions): Promise<readonly LogEntry[]> {
    this.#calls.requireOpen()
    checkLogArguments(options)
    return this.#calls.list((reads, source, range) => reads.tenantLog(source, tenant, range), checkedEntry, options)
  }

  tombstone(key: DocumentKey): Promise<LogEntry | undefined> {
    return this.#calls.run((ask) => readTombstone(ask, key))
  }

  tenants(options: PageOptions): Promise<Page<string>> {
    return this.#calls.page(options, {
      placeOf: idOfCursor,
      cursorOf: cursorAfter,
      read: (reads, source, range) => reads.tenants(source, range),
      check: (name) => name,
    })
  }

  receipts(tenant: string, options: PageOptions): Promise<Page<Receipt>> {
    return this.#calls.page(options, {
      placeOf: placeOfCursor,
      cursorOf: cursorAfterReceipt,
      read: (reads, source, range) => reads.receipts(source, tenant, range),
      check: checkedReceipt,
    })
  }

  async receipt(tenant: string, scope: string, key: string): Promise<Receipt | undefined> {
    const found = await this.#calls.run((ask) => ask((reads, source) => reads.receipt(source, { tenant, scope, key })))
    return found && checkedReceipt(found)
  }

  async importDocument(document: StoredDocument, options: ImportOptions): Promise<void> {
    this.#calls.requireOpen()
    checkStoredDocument(document)
    const submit = (stored: StoredDocument) =>
      this.#calls.submit<void>(documentBytes(stored), importWrite(stored, options))
    if (!document.snapshot) return submit(document)
    return this.#calls.storeSnapshot(document.snapshot, (snapshot) => submit({ ...document, snapshot }))
  }

  async importReceipts(receipts: readonly Receipt[]): Promise<void> {
    this.#calls.requireOpen()
    receipts.forEach(checkReceiptArguments)
    if (receipts.length === 0) return
    const bytes = receipts.reduce((sum, { answer }) => sum + answer.length, 0)
    return this.#calls.submit(bytes, receiptsWrite(receipts))
  }

  async purgeReceipts(nowMs: number): Promise<number> {
    this.#calls.requireOpen()
    checkPurgeArguments(nowMs)
    const limit = this.#purgeReceiptsMax
    const purge = () => this.#adapter.purge(nowMs, limit, (write) => this.#calls.submit(0, write))
    return this.#calls.run(async () => {
      for (let total = 0; ; ) {
        const purged = await this.#calls.attempt(purge)
        total += purged
        if (purged < limit) return total
      }
    })
  }
}
