/**
 * The store over an adapter. What all stores do alike happens here: arguments are checked, listings are cut into pages, writes go through
 * the queue, and closing waits for calls under way.
 */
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
  StoredUse,
  StoreIdentity,
} from '@joinery/sync'
import { cursorAfter, idOfCursor, StoreError } from '@joinery/sync/internal/store'
import type { Adapter, Answer, HostValue, Range, Reads, Transaction, Write } from './adapter.ts'
import {
  checkCommitArguments,
  checkCompactionArguments,
  checkLimit,
  checkLogArguments,
  checkPurgeArguments,
  checkReceiptArguments,
  cursorAfterReceipt,
  placeOfCursor,
} from './arguments.ts'
import { type Ask, readEntries, readHead, readIntact, readSnapshot, readTombstone } from './checked-reads.ts'
import { checkedEntry, checkedHead, checkedReceipt, checkedValue } from './checked-records.ts'
import type { Unchecked } from './checksums.ts'
import type { QueueLimits } from './limits.ts'
import { checkStoredDocument, documentBytes } from './stored-document.ts'
import { type WriteQueue, writeQueue } from './write-queue.ts'
import { commitWrite, compactionWrite, importWrite, receiptsWrite, valueWrite } from './writes.ts'

export interface AdapterStoreOptions {
  readonly limits: QueueLimits
  /** Puts off a flush until the input of this turn was handled. */
  readonly schedule: (run: () => void) => void
}

export function adapterStore<Source, T extends Transaction>(
  adapter: Adapter<Source, T>,
  { limits, schedule }: AdapterStoreOptions,
): Store {
  const after = (ms: number, run: () => void): void => void setTimeout(run, ms)
  const queue = writeQueue<Write<T>>({ flush: (writes) => adapter.flush(writes), schedule, after, limits })
  return new AdapterStore(adapter, queue, limits.purgeReceiptsMax)
}

interface Listing<Source, T, Place> {
  readonly placeOf: (cursor: string) => Place
  readonly cursorOf: (last: T) => string
  readonly read: (reads: Reads<Source>, source: Source, range: Range<Place>) => Answer<readonly Unchecked<T>[]>
  readonly check: (found: Unchecked<T>) => T
}

class AdapterStore<Source, T extends Transaction> implements Store {
  readonly identity: StoreIdentity
  readonly watch?: NonNullable<Store['watch']>
  readonly turn?: NonNullable<Store['turn']>
  readonly usage?: NonNullable<Store['usage']>
  readonly scrub?: NonNullable<Store['scrub']>
  readonly lost?: NonNullable<Store['lost']>
  readonly full?: NonNullable<Store['full']>
  readonly #adapter: Adapter<Source, T>
  readonly #queue: WriteQueue<Write<T>>
  readonly #purgeReceiptsMax: number
  /** Calls under way that the queue does not know of; closing waits for them. */
  readonly #calls = new Set<Promise<unknown>>()
  #closing: Promise<void> | undefined

  constructor(adapter: Adapter<Source, T>, queue: WriteQueue<Write<T>>, purgeReceiptsMax: number) {
    this.identity = adapter.identity
    this.#adapter = adapter
    this.#queue = queue
    this.#purgeReceiptsMax = purgeReceiptsMax
    if (adapter.lost) this.lost = adapter.lost
    if (adapter.full) this.full = adapter.full
    if (adapter.turn) {
      this.turn = async (key, isUnheard) => {
        this.#requireOpen()
        return this.#tracked(adapter.turn!(key, isUnheard))
      }
    }
    if (adapter.usage) {
      this.usage = async (tenant) => {
        this.#requireOpen()
        return this.#tracked(this.#attempt(() => adapter.usage!(tenant)) as Promise<StoredUse>)
      }
    }
    if (adapter.scrub) {
      this.scrub = async () => {
        this.#requireOpen()
        return this.#tracked(Promise.resolve(this.#attempt(() => adapter.scrub!())))
      }
    }
    if (adapter.watch) {
      this.watch = (listener) => {
        this.#requireOpen()
        return adapter.watch!(listener)
      }
    }
  }

  async commit(commit: Commit): Promise<readonly LogEntry[]> {
    this.#requireOpen()
    checkCommitArguments(commit)
    return this.#queue.submit(commitBytes(commit), commitWrite(commit))
  }

  async head(key: DocumentKey): Promise<DocumentHead | undefined> {
    return this.#read((ask) => readHead(ask, key))
  }

  async log(key: DocumentKey, options: LogOptions): Promise<readonly LogEntry[]> {
    this.#requireOpen()
    checkLogArguments(options)
    return this.#read((ask) => readEntries(ask, key, options))
  }

  async tenantLog(tenant: string, options: LogOptions): Promise<readonly LogEntry[]> {
    this.#requireOpen()
    checkLogArguments(options)
    const { after } = options
    return this.#list(
      (reads, source, limit) => reads.tenantLog(source, tenant, { after, limit }),
      checkedEntry,
      options,
    )
  }

  async snapshot(key: DocumentKey): Promise<StoredSnapshot | undefined> {
    return this.#read((ask) => readSnapshot(ask, key))
  }

  async tombstone(key: DocumentKey): Promise<LogEntry | undefined> {
    return this.#read((ask) => readTombstone(ask, key))
  }

  async compact(key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number): Promise<void> {
    this.#requireOpen()
    checkCompactionArguments(snapshot, keepAfter)
    const bytes = snapshot.bytes.byteLength + snapshot.attributes.length
    return this.#queue.submit(bytes, compactionWrite(key, snapshot, keepAfter))
  }

  async documents(tenant: string, options: ListOptions): Promise<Page<DocumentHead>> {
    const { prefix = '', deleted = false } = options
    return this.#page(options, {
      placeOf: idOfCursor,
      cursorOf: ({ key }) => cursorAfter(key.id),
      read: (reads, source, range) => reads.documents(source, tenant, { ...range, prefix, deleted }),
      check: checkedHead,
    })
  }

  async tenants(options: PageOptions): Promise<Page<string>> {
    return this.#page(options, {
      placeOf: idOfCursor,
      cursorOf: cursorAfter,
      read: (reads, source, range) => reads.tenants(source, range),
      check: (name) => name,
    })
  }

  async receipts(tenant: string, options: PageOptions): Promise<Page<Receipt>> {
    return this.#page(options, {
      placeOf: placeOfCursor,
      cursorOf: cursorAfterReceipt,
      read: (reads, source, range) => reads.receipts(source, tenant, range),
      check: checkedReceipt,
    })
  }

  async receipt(tenant: string, scope: string, key: string): Promise<Receipt | undefined> {
    const found = await this.#read(async (ask) => ask((reads, source) => reads.receipt(source, { tenant, scope, key })))
    return found && checkedReceipt(found)
  }

  async importDocument(document: StoredDocument, options: ImportOptions): Promise<void> {
    this.#requireOpen()
    checkStoredDocument(document)
    return this.#queue.submit(documentBytes(document), importWrite(document, options))
  }

  async importReceipts(receipts: readonly Receipt[]): Promise<void> {
    this.#requireOpen()
    receipts.forEach(checkReceiptArguments)
    if (receipts.length === 0) return
    const bytes = receipts.reduce((sum, { answer }) => sum + answer.length, 0)
    return this.#queue.submit(bytes, receiptsWrite(receipts))
  }

  async purgeReceipts(nowMs: number): Promise<number> {
    this.#requireOpen()
    checkPurgeArguments(nowMs)
    return this.#tracked(this.#purgeAll(nowMs))
  }

  async #purgeAll(nowMs: number): Promise<number> {
    let total = 0
    for (;;) {
      const submit = (write: Write<T>) => this.#queue.submit<number>(0, write)
      const purged = await this.#attempt(() => this.#adapter.purge(nowMs, this.#purgeReceiptsMax, submit))
      total += purged
      if (purged < this.#purgeReceiptsMax) return total
    }
  }

  async value(name: string): Promise<string | undefined> {
    const found = await this.#read(async (ask) => ask((reads, source) => reads.value(source, name)))
    return found && checkedValue(found).value
  }

  async values(prefix: string, onDamaged?: OnDamaged): Promise<readonly HostValue[]> {
    const all = { limit: Number.POSITIVE_INFINITY, onDamaged }
    return this.#list((reads, source) => reads.values(source, prefix), checkedValue, all)
  }

  async setValue(name: string, value: string | undefined): Promise<void> {
    this.#requireOpen()
    const bytes = name.length + (value?.length ?? 0)
    return this.#queue.submit(bytes, valueWrite(name, value))
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    // biome-ignore lint/plugin: each caller gets the result of its own call.
    await Promise.allSettled(this.#calls)
    await this.#queue.drained()
    try {
      await this.#adapter.release()
    } catch (error) {
      throw this.#adapter.failure(error, 'the store did not close cleanly')
    }
  }

  async #page<T, Place>(
    { cursor, limit, onDamaged }: PageOptions,
    { placeOf, cursorOf, read, check }: Listing<Source, T, Place>,
  ): Promise<Page<T>> {
    this.#requireOpen()
    checkLimit(limit)
    const after = cursor === undefined ? undefined : placeOf(cursor)
    // One more than asked for tells whether there is a next page.
    const found = await this.#list((reads, source, count) => read(reads, source, { after, limit: count }), check, {
      limit: limit + 1,
      onDamaged,
    })
    const items = found.slice(0, limit)
    return found.length > limit ? { items, cursor: cursorOf(items.at(-1)!) } : { items }
  }

  #list<T>(
    read: (reads: Reads<Source>, source: Source, limit: number) => Answer<readonly Unchecked<T>[]>,
    check: (found: Unchecked<T>) => T,
    options: Pick<PageOptions, 'limit' | 'onDamaged'>,
  ): Promise<readonly T[]> {
    return this.#read((ask) =>
      readIntact((limit) => ask((reads, source) => read(reads, source, limit)), check, options),
    )
  }

  /** Runs a read that may ask the adapter several times. */
  #read<R>(read: (ask: Ask<Source>) => Promise<R>): Promise<R> {
    this.#requireOpen()
    return this.#tracked(read(this.#ask))
  }

  readonly #ask: Ask<Source> = (read) => {
    const { reads, source, guard } = this.#adapter
    const run = () => read(reads, source)
    return this.#attempt(guard ? () => guard(run) : run)
  }

  #attempt<T>(read: () => Answer<T>): Answer<T> {
    const refuse = (error: unknown): never => {
      throw this.#adapter.failure(error, 'the store could not be asked')
    }
    try {
      const answer = read()
      return answer instanceof Promise ? answer.catch(refuse) : answer
    } catch (error) {
      return refuse(error)
    }
  }

  async #tracked<T>(call: Promise<T>): Promise<T> {
    this.#calls.add(call)
    try {
      return await call
    } finally {
      this.#calls.delete(call)
    }
  }

  #requireOpen(): void {
    if (this.#closing) throw new StoreError('STORE_CLOSED', 'the store was closed')
  }
}

/** Memory that a waiting commit holds, near enough: characters count as bytes. */
function commitBytes({ entries, attributes = '', receipt }: Commit): number {
  let bytes = attributes.length + (receipt?.answer.length ?? 0)
  for (const entry of entries) bytes += entry.change.byteLength + entry.attributes.length
  return bytes
}
