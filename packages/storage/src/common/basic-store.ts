/** The document and value operations that clients need. Server-only operations are in `adapter-store.ts`. */
import type {
  Commit,
  DocumentHead,
  DocumentKey,
  ListOptions,
  LogEntry,
  LogOptions,
  OnDamaged,
  Page,
  StoredSnapshot,
  StoreIdentity,
} from '@joinery/sync'
import { cursorAfter, idOfCursor } from '@joinery/sync/internal/store'
import type { BasicReads, Transaction } from './adapter.ts'
import { checkCommitArguments, checkCompactionArguments, checkLogArguments } from './arguments.ts'
import { readEntries, readHead } from './checked-reads.ts'
import type { HostValue } from './checked-records.ts'
import { checkedHead, checkedValue } from './checked-records.ts'
import type { StoreCalls } from './store-calls.ts'
import { commitWrite, compactionWrite, valueWrite } from './writes.ts'

export class BasicStore<Source, T extends Transaction, Queries extends BasicReads<Source>> {
  readonly identity: StoreIdentity
  readonly #calls: StoreCalls<Source, T, Queries>

  constructor(identity: StoreIdentity, calls: StoreCalls<Source, T, Queries>) {
    this.identity = identity
    this.#calls = calls
  }

  async commit(commit: Commit): Promise<readonly LogEntry[]> {
    this.#calls.requireOpen()
    checkCommitArguments(commit)
    return this.#calls.submit(commitBytes(commit), commitWrite(commit))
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
    const bytes = name.length + (value?.length ?? 0)
    return this.#calls.submit(bytes, valueWrite(name, value))
  }

  close(): Promise<void> {
    return this.#calls.close()
  }
}

/** Estimates the memory used by a queued commit, counting one byte per character. */
function commitBytes({ entries, attributes = '', receipt }: Commit): number {
  let bytes = attributes.length + (receipt?.answer.length ?? 0)
  for (const entry of entries) bytes += entry.change.byteLength + entry.attributes.length
  return bytes
}
