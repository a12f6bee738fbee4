/** Tracks the stored size of documents, and refuses to read those that would not fit into memory. */
import { isSnapshot } from '@joinery/core'
import { type DocumentKey, type LogEntry, type Store, StoreError } from '@joinery/sync'
import { nameOf } from '../../documents/document-name.ts'
import { unloadableError } from '../../documents/load-guard.ts'
import { entryBytes, isFullPage } from '../../documents/log-page.ts'
import { RecentlyUsed } from '../../documents/recently-used.ts'
import { overriding, unlessDamaged } from '../../documents/watched-store.ts'
import { type Bounds, exceeds, NO_SIZE, plus, type Size, sizeOf } from './bounds.ts'

export interface Ledger {
  snapshot: Size
  /** What a load reads: the snapshot and the changes after it. */
  content: Size
  /** Whether `content` includes a recovery snapshot. */
  hasRecovery: boolean
  /** The size of the whole log, including attributes and entries that the snapshot covers. */
  logBytes: number
  logEntries: number
}

const LEDGERS_MAX = 2_000
const PAGE = 1_000
const UNBOUNDED: Size = { bytes: Number.POSITIVE_INFINITY, weight: Number.POSITIVE_INFINITY }

export class Ledgers {
  /** The store that the service must use. Nobody else may write documents meanwhile. */
  readonly store: Store
  readonly #inner: Store
  readonly #bounds: Bounds
  readonly #known = new RecentlyUsed<Ledger>({ bytesMax: LEDGERS_MAX, idleMsMax: 0, nowMs: () => 0 })

  constructor(store: Store, bounds: Bounds) {
    this.#inner = store
    this.#bounds = bounds
    this.store = overriding(store, {
      log: (key, range) => this.#requireLoadable(key).then(() => store.log(key, range)),
      snapshot: (key) => this.#requireLoadable(key).then(() => store.snapshot(key)),
      tenantLog: (tenant, range) => tenantPage(store, tenant, range),
      compact: async (key, ...rest) => {
        await store.compact(key, ...rest).finally(() => this.forget(key))
        // `compacts` cannot wait for a measurement.
        await this.of(key)
      },
      commit: async (commit) => {
        const entries = await store.commit(commit)
        const ledger = this.peek(commit.key)
        if (commit.kind === 'end') this.forget(commit.key)
        else if (ledger !== undefined) for (const entry of entries) record(ledger, entry, 0)
        return entries
      },
    })
  }

  peek(key: DocumentKey): Ledger | undefined {
    return this.#known.get(nameOf(key))
  }

  forget(key: DocumentKey): void {
    this.#known.delete(nameOf(key))
  }

  async of(key: DocumentKey): Promise<Ledger> {
    const known = this.peek(key)
    if (known !== undefined) return known
    const ledger = { snapshot: NO_SIZE, content: NO_SIZE, hasRecovery: false, logBytes: 0, logEntries: 0 }
    try {
      // The read that follows reports any damage.
      await unlessDamaged(this.#measure(key, ledger))
    } catch (error) {
      const isOversizedRead = error instanceof StoreError && error.cause instanceof RangeError
      if (!isOversizedRead) throw error
      ledger.content = UNBOUNDED
    }
    this.#known.set(nameOf(key), ledger, 1)
    return ledger
  }

  isLoadable({ content, hasRecovery }: Ledger): boolean {
    return !exceeds(content, (hasRecovery ? this.#bounds.recovering : this.#bounds).loadable)
  }

  async #requireLoadable(key: DocumentKey): Promise<void> {
    if (!this.isLoadable(await this.of(key))) throw unloadableError(key)
  }

  async #measure(key: DocumentKey, ledger: Ledger): Promise<void> {
    const head = await this.#inner.head(key)
    if (head === undefined || head.deleted) return
    const snapshot = await this.#inner.snapshot(key)
    ledger.snapshot = snapshot === undefined ? NO_SIZE : sizeOf(snapshot.bytes)
    ledger.content = ledger.snapshot
    for (let after = head.compactedVersion; after < head.version && this.isLoadable(ledger); after += PAGE) {
      const entries = await this.#inner.log(key, { after, limit: PAGE })
      for (const entry of entries) record(ledger, entry, head.snapshotVersion)
    }
  }
}

function record(ledger: Ledger, entry: LogEntry, snapshotVersion: number): void {
  ledger.logBytes += entryBytes(entry)
  ledger.logEntries += 1
  if (entry.version <= snapshotVersion) return
  ledger.hasRecovery ||= isSnapshot(entry.change)
  ledger.content = plus(ledger.content, sizeOf(entry.change))
}

/** Reads entries one at a time, because each can be as large as a document. */
async function tenantPage(store: Store, ...[tenant, range]: Parameters<Store['tenantLog']>): Promise<LogEntry[]> {
  const page: LogEntry[] = []
  while (page.length < range.limit && !isFullPage(page)) {
    const [entry] = await store.tenantLog(tenant, { ...range, after: page.at(-1)?.position ?? range.after, limit: 1 })
    if (entry === undefined) break
    page.push(entry)
  }
  return page
}
