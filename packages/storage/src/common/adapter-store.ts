/** Implements `Store` on an adapter. */
import type {
  Commit,
  DocumentHead,
  DocumentKey,
  ImportOptions,
  ListOptions,
  LogEntry,
  LogOptions,
  OnDamaged,
  Page,
  PageOptions,
  Receipt,
  Store,
  StoredDocument,
  StoredSnapshot,
  StoreIdentity,
} from '@joinery/sync'
import { cursorAfter, idOfCursor } from '@joinery/sync/internal/store'
import type { Adapter, Transaction } from './adapter.ts'
import { admitCommit, admitDocument, admitReceipts, admitValue } from './admission.ts'
import {
  checkCompactionArguments,
  checkLogArguments,
  checkPurgeArguments,
  cursorAfterReceipt,
  placeOfCursor,
} from './arguments.ts'
import { readEntries, readHead, readTombstone } from './checked-reads.ts'
import { checkedEntry, checkedHead, checkedReceipt, checkedValue, type HostValue } from './checked-records.ts'
import { type AdapterStoreOptions, StoreCalls } from './store-calls.ts'
import { commitWrite, compactionWrite, importWrite, receiptsWrite, valueWrite } from './writes.ts'

export function adapterStore<Source, T extends Transaction>(
  adapter: Adapter<Source, T>,
  options: AdapterStoreOptions,
): Store {
  return new AdapterStore(adapter, options)
}

export class AdapterStore<Source, T extends Transaction> implements Store {
  readonly identity: StoreIdentity
  declare readonly watch?: NonNullable<Store['watch']>
  declare readonly turn?: NonNullable<Store['turn']>
  declare readonly usage?: NonNullable<Store['usage']>
  declare readonly scrub?: NonNullable<Store['scrub']>
  declare readonly lost?: NonNullable<Store['lost']>
  declare readonly full?: NonNullable<Store['full']>
  readonly #adapter: Adapter<Source, T>
  readonly #calls: StoreCalls<Source, T>
  readonly #purgeReceiptsMax: number

  constructor(
    adapter: Adapter<Source, T>,
    options: AdapterStoreOptions,
    calls: StoreCalls<Source, T> = new StoreCalls(adapter, options),
  ) {
    this.identity = adapter.identity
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

  async commit(commit: Commit): Promise<readonly LogEntry[]> {
    this.#calls.requireOpen()
    return this.#calls.submit(admitCommit(commit), commitWrite(commit))
  }

  head(key: DocumentKey): Promise<DocumentHead | undefined> {
    return this.#calls.run((ask) => readHead(ask, key))
  }

  async log(key: DocumentKey, options: LogOptions): Promise<readonly LogEntry[]> {
    this.#calls.requireOpen()
    checkLogArguments(options)
    return this.#calls.run((ask) => readEntries(ask, key, options))
  }

  snapshot(key: DocumentKey): Promise<StoredSnapshot | undefined> {
    return this.#calls.snapshot(key)
  }

  async compact(key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number): Promise<void> {
    this.#calls.requireOpen()
    checkCompactionArguments(snapshot, keepAfter)
    return this.#calls.storeSnapshot(snapshot, (stored) =>
      this.#calls.submit(stored.bytes.byteLength + stored.attributes.length, compactionWrite(key, stored, keepAfter)),
    )
  }

  async documents(tenant: string, options: ListOptions): Promise<Page<DocumentHead>> {
    const { prefix = '', deleted = false } = options
    return this.#calls.page(options, {
      placeOf: idOfCursor,
      cursorOf: ({ key }) => cursorAfter(key.id),
      read: (reads, source, range) => reads.documents(source, tenant, { ...range, prefix, deleted }),
      check: checkedHead,
    })
  }

  async value(name: string): Promise<string | undefined> {
    const found = await this.#calls.run((ask) => ask((reads, source) => reads.value(source, name)))
    return found && checkedValue(found).value
  }

  values(prefix: string, onDamaged?: OnDamaged): Promise<readonly HostValue[]> {
    const all = { after: undefined, limit: Infinity, onDamaged }
    return this.#calls.list((reads, source) => reads.values(source, prefix), checkedValue, all)
  }

  async setValue(name: string, value: string | undefined): Promise<void> {
    this.#calls.requireOpen()
    return this.#calls.submit(admitValue(name, value), valueWrite(name, value))
  }

  close(): Promise<void> {
    return this.#calls.close()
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
    const bytes = admitDocument(document)
    const given = document.snapshot
    if (!given) return this.#calls.submit(bytes, importWrite(document, options))
    return this.#calls.storeSnapshot(given, (snapshot) => {
      const saved = given.bytes.byteLength - snapshot.bytes.byteLength
      return this.#calls.submit(bytes - saved, importWrite({ ...document, snapshot }, options))
    })
  }

  async importReceipts(receipts: readonly Receipt[]): Promise<void> {
    this.#calls.requireOpen()
    if (receipts.length > 0) return this.#calls.submit(admitReceipts(receipts), receiptsWrite(receipts))
  }

  async purgeReceipts(nowMs: number): Promise<number> {
    this.#calls.requireOpen()
    checkPurgeArguments(nowMs)
    const limit = this.#purgeReceiptsMax
    const purge = () => this.#adapter.purge(nowMs, limit, (write) => this.#calls.submit(0, write))
    return this.#calls.run(async () => {
      for (let total = 0; ;) {
        const purged = await this.#calls.attempt(purge)
        total += purged
        if (purged < limit) return total
      }
    })
  }
}
