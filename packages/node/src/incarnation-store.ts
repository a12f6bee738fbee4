/**
 * Persists incarnations. Each is a separate store document, keyed by document name and incarnation, because a deleted
 * incarnation coexists with its successor. Its parts are the snapshot, if any, and the log after it. The summary that
 * the engine needs at startup is stored with the last part written.
 */

import { batches } from '@joinery/core/internal'
import {
  blocksOf,
  DamagedRecordError,
  type DocumentHead,
  type DocumentKey,
  type LogEntry,
  type NewEntry,
  readContent,
  type Store,
  type StoredDocument,
  StoreError,
} from '@joinery/sync'
import { pages } from '@joinery/sync/internal'
import type { IncarnationKey, IncarnationWrite, StoredIncarnation } from '@joinery/sync/replication'
import { NodeError } from './errors.ts'
import type { NodeLimits } from './limits.ts'

export const TENANT = 'node'
/** Separates document name and incarnation in a store key. Document names cannot contain it. */
const BETWEEN = '\n'

type StoreLimits = Pick<NodeLimits, 'startReadsMax' | 'startPageLivesMax' | 'readEntriesMax'>

export class IncarnationStore {
  readonly #store: Store
  readonly #limits: StoreLimits
  /** Ids of dropped incarnations that the store cannot remove. They count as absent, and a write replaces them. */
  readonly #stale = new Set<string>()

  /** Throws `NODE_STORE_SHARED`. */
  constructor(store: Store, limits: StoreLimits) {
    if (store.identity.seat !== undefined) {
      throw new NodeError(
        'NODE_STORE_SHARED',
        'a node requires an exclusive store, not a multi-process store such as PostgreSQL',
      )
    }
    this.#store = store
    this.#limits = limits
  }

  /** All incarnations in the store, without their content. */
  async incarnations(): Promise<StoredIncarnation[]> {
    const incarnations: StoredIncarnation[] = []
    // Damaged records are listed as not deleted. Loading one fails, and the engine then fetches it from peers.
    const damaged = new Set<string>()
    const onDamaged = ({ record }: DamagedRecordError): void => void damaged.add(record.id)
    const listing = { limit: this.#limits.startPageLivesMax, deleted: true, onDamaged }
    for await (const page of pages(listing, (next) => this.#store.documents(TENANT, next))) {
      for (const heads of batches(page.items, this.#limits.startReadsMax)) {
        incarnations.push(...(await Promise.all(heads.map((head) => this.#stored(head)))))
      }
    }
    return [...incarnations, ...[...damaged].map((id) => ({ ...incarnationOf({ tenant: TENANT, id }), ended: false }))]
  }

  async #stored(head: DocumentHead): Promise<StoredIncarnation> {
    const incarnation = { ...incarnationOf(head.key), ended: head.deleted }
    const summary = await this.#summary(head).catch(unreadable)
    return summary === undefined ? incarnation : { ...incarnation, summary }
  }

  async #summary({ key, version, compactedVersion, deleted }: DocumentHead): Promise<string | undefined> {
    if (deleted) return (await this.#store.tombstone(key))?.attributes
    if (version === compactedVersion) return (await this.#store.snapshot(key))?.attributes
    const [last] = await this.#store.log(key, { after: version - 1, limit: 1 })
    return last?.attributes
  }

  /** Returns the snapshot and log entries in order, or an empty array if the incarnation is not stored. */
  async load(incarnation: IncarnationKey): Promise<Uint8Array[]> {
    const key = keyOf(incarnation)
    const head = await this.#store.head(key)
    if (head === undefined || this.#stale.has(key.id)) return []
    if (head.deleted) {
      const tombstone = await this.#store.tombstone(key)
      return tombstone === undefined ? [] : [tombstone.change]
    }
    const content = await readContent(this.#store, head, { pageEntriesMax: this.#limits.readEntriesMax })
    // No other process writes to this store, so missing data indicates corruption.
    if (content === undefined) throw new StoreError('STORE_IO', 'a stored document is missing its snapshot or a change')
    return blocksOf(content)
  }

  /** Resolves when the write is durable. */
  async write(write: IncarnationWrite): Promise<void> {
    const key = keyOf(write)
    const head = await this.#store.head(key).catch((error: unknown) => {
      if (write.kind === 'append' || !(error instanceof DamagedRecordError)) throw error
      // The write holds the complete incarnation, so treat the damaged record as deleted and replace it.
      return neverHere(key, write.incarnation)
    })
    if (write.kind === 'end') await this.#end(key, head, write)
    else if (write.kind === 'replace' || this.#stale.has(key.id)) await this.#replace(key, head, write)
    else await this.#append(key, head, write)
    this.#stale.delete(key.id)
  }

  /** Removes incarnations atomically, without leaving tombstones. */
  async forget(incarnations: readonly IncarnationKey[]): Promise<void> {
    const keys = incarnations.map(keyOf)
    if (this.#store.forget !== undefined) await this.#store.forget(keys)
    else for (const { id } of keys) this.#stale.add(id)
  }

  async #append(key: DocumentKey, head: DocumentHead | undefined, write: IncarnationWrite): Promise<void> {
    const kind = head === undefined ? 'begin' : 'append'
    const { incarnation } = write
    const step = { key, expectedVersion: head?.version ?? 0, kind, incarnation, entries: entriesOf(write) } as const
    await this.#store.commit(head === undefined ? { ...step, attributes: '' } : step)
  }

  async #replace(key: DocumentKey, head: DocumentHead | undefined, write: IncarnationWrite): Promise<void> {
    const [first, ...rest] = write.parts
    if (head === undefined || first === undefined) return await this.#append(key, head, write)
    const { incarnation, summary } = write
    const { version } = head
    const snapshot = { version, incarnation, bytes: first, attributes: summary }
    if (rest.length === 0 && !head.deleted) return await this.#store.compact(key, snapshot, version)
    const log = entriesOf({ ...write, parts: rest }).map((entry, i) =>
      logEntry(key, incarnation, version + 1 + i, entry),
    )
    const whole = { key, incarnation, deleted: false, attributes: '', version: version + rest.length }
    const document = { head: { ...whole, snapshotVersion: version, compactedVersion: version }, snapshot, log }
    await this.#store.importDocument(document, { arrival: 'now', replaces: true })
  }

  async #end(key: DocumentKey, head: DocumentHead | undefined, write: IncarnationWrite): Promise<void> {
    const { incarnation } = write
    const entries = entriesOf(write)
    if (head === undefined || head.deleted) {
      const ended = endedWith(head ?? neverHere(key, incarnation), entries)
      await this.#store.importDocument(ended, { arrival: 'now', replaces: head !== undefined })
    } else await this.#store.commit({ key, expectedVersion: head.version, kind: 'end', incarnation, entries })
  }
}

/** One unreadable summary must not keep the node from starting. The document is read again when it is loaded. */
function unreadable(error: unknown): undefined {
  if (!isUnreadable(error)) throw error
}

/** Returns whether the error indicates data loss. Other store errors may be transient. */
export function isUnreadable(error: unknown): boolean {
  return error instanceof DamagedRecordError || (error instanceof StoreError && error.code === 'STORE_IO')
}

/** Builds the head of a deleted incarnation with no local content. Its version is 2: one creation, one deletion. */
function neverHere(key: DocumentKey, incarnation: string): DocumentHead {
  return { key, version: 2, incarnation, deleted: true, attributes: '', snapshotVersion: 0, compactedVersion: 2 }
}

/** Builds the stored form of a deleted document, using the first entry as its tombstone. */
function endedWith(head: DocumentHead, [entry]: readonly NewEntry[]): StoredDocument {
  return { head, tombstone: logEntry(head.key, head.incarnation, head.version, entry as NewEntry), log: [] }
}

function logEntry(key: DocumentKey, incarnation: string, version: number, entry: NewEntry): LogEntry {
  // The store reassigns log positions on import, so these placeholders only need to be ascending.
  return { ...entry, key, incarnation, version, position: version }
}

function entriesOf({ parts, summary }: Pick<IncarnationWrite, 'parts' | 'summary'>): NewEntry[] {
  return parts.map((change, i) => ({ change, attributes: i === parts.length - 1 ? summary : '' }))
}

function keyOf({ document, incarnation }: IncarnationKey): DocumentKey {
  return { tenant: TENANT, id: `${document}${BETWEEN}${incarnation}` }
}

function incarnationOf({ id }: DocumentKey): IncarnationKey {
  const at = id.lastIndexOf(BETWEEN)
  return { document: id.slice(0, at), incarnation: id.slice(at + 1) }
}
