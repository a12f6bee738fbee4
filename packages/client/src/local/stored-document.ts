/**
 * A document in the storage: the log of its current generation, its record, and its parked edits. Each method performs
 * one step for `LogWriter`, which retries failures.
 */

import type { DocumentKey, NewEntry, Position, Store } from '@joinery/sync'
import { blocksOf, readLog } from '@joinery/sync/internal/device'
import type { LiveLimits } from '../client/limits.ts'
import type { LocalChange } from './pending-changes.ts'
import {
  AHEAD_EPOCH,
  type DocRecord,
  documentKey,
  type ParkedEdit,
  parkedName,
  parkedPrefix,
  recordName,
  writeRecord,
} from './records.ts'
import { freeGeneration, OWN, readStored, writePosition } from './stored-log.ts'

/** A live view of the document being written. */
export interface LogSource {
  readonly incarnation: string
  readonly pending: readonly LocalChange[]
  /** Returns a snapshot, or undefined if the document has unknown types, which prevents log compaction. */
  snapshot(): NewEntry | undefined
  /** Called when these changes have become durable. */
  written(changes: readonly LocalChange[]): void
}

/** The stored state from which a log writer continues. */
export interface LogStart {
  readonly store: Store
  readonly record: DocRecord
  readonly version: number
  /** The number and size of the log entries after the snapshot. They are read when the document is opened. */
  readonly entries: number
  readonly bytes: number
}

/** A replacement state, split into its base content and its pending changes. */
export interface Replacement {
  readonly base: readonly Uint8Array[]
  readonly pending: readonly LocalChange[]
  readonly position: Position | undefined
  readonly record: Partial<DocRecord>
  readonly parked?: readonly ParkedEdit[] | undefined
}

export class StoredDocument {
  readonly #tenant: string
  readonly #id: string
  store: Store
  record: DocRecord
  #version: number
  #entries: number
  #bytes: number
  /** Set after a write that failed but may still have been committed. */
  isUnsure = false
  /** Whether the actor may have sent changes that are not in the log yet. */
  isAhead = false
  /** Set if the log has entries that this tab never read, so it must not be compacted. */
  #hasUnread = false

  constructor(tenant: string, id: string, { store, record, version, entries, bytes }: LogStart) {
    this.#tenant = tenant
    this.#id = id
    this.store = store
    this.record = record
    this.#version = version
    this.#entries = entries
    this.#bytes = bytes
  }

  /** Switches to a store that does not contain the document yet. */
  move(store: Store): void {
    this.store = store
    this.#version = 0
    this.isUnsure = false
  }

  get isEmpty(): boolean {
    return this.#version === 0
  }

  #key(generation: number): DocumentKey {
    return documentKey(this.#tenant, this.#id, generation)
  }

  parts(): Promise<Uint8Array[]> {
    return readParts(this.store, this.#key(this.record.generation))
  }

  /** Stores additional parked edits under `name`. */
  park(name: string, edits: readonly ParkedEdit[]): Promise<void> {
    return this.store.setValue(parkedPrefix(this.#tenant, this.#id) + name, JSON.stringify(edits))
  }

  /** Removes all parked edits except `kept`, which are rewritten under `name`. */
  async dropParked(name: string, kept: readonly ParkedEdit[]): Promise<void> {
    const parked = await this.store.values(parkedPrefix(this.#tenant, this.#id))
    if (kept.length > 0) await this.park(name, kept)
    // A failed attempt may have written `name` already.
    for (const before of parked) if (!before.name.endsWith(name)) await this.store.setValue(before.name, undefined)
  }

  /** Adds written or queued entries to the log's size counters. */
  count(entries: readonly NewEntry[]): void {
    this.#entries += entries.length
    for (const { change } of entries) this.#bytes += change.length
  }

  isLong({ journalEntriesMax, journalBytesMax }: LiveLimits): boolean {
    return this.#entries > journalEntriesMax || this.#bytes > journalBytesMax
  }

  /** Resets the size counters before the log is compacted or replaced. */
  countAnew(): void {
    this.#entries = 0
    this.#bytes = 0
  }

  /** Compacts the log into the given snapshot. Failures are ignored. */
  async fold(incarnation: string, { change: bytes, attributes }: NewEntry): Promise<void> {
    const version = this.#version
    if (version === 0 || this.#hasUnread) return
    const folded = { version, incarnation, bytes, attributes }
    await this.store.compact(this.#key(this.record.generation), folded, version).catch(() => {
      // Ignore the error: the log is intact, and compaction is retried after the log has grown again.
    })
  }

  async append(incarnation: string, entries: readonly NewEntry[]): Promise<void> {
    const store = this.store
    const key = this.#key(this.record.generation)
    let there = 0
    if (this.isUnsure) {
      const { written, others } = await findWritten(store, key, this.#version, entries)
      there = written
      this.#hasUnread ||= others > 0
      this.#version += others
    }
    const rest = entries.slice(there)
    const expectedVersion = this.#version + there
    // Record the actor before any of its changes, so that no later storage epoch can reuse it.
    if (expectedVersion === 0) await this.writeRecord()
    const kind = expectedVersion === 0 ? 'begin' : 'append'
    if (rest.length > 0) await store.commit({ key, expectedVersion, kind, incarnation, entries: rest })
    this.#version += entries.length
  }

  async replace(source: LogSource, replacement: Replacement): Promise<void> {
    const store = this.store
    const { base, pending, position, record, parked } = replacement
    const before = this.record.generation
    if (parked?.length) await store.setValue(parkedName(this.#tenant, this.#id, before), JSON.stringify(parked))
    const generation = await freeGeneration(store, (each) => this.#key(each), before + 1)
    const entries = [
      ...base.map((change) => ({ change, attributes: writePosition(position) })),
      ...pending.map(({ bytes }) => ({ change: bytes, attributes: OWN })),
    ]
    if (entries.length > 0) {
      const { incarnation } = source
      const key = this.#key(generation)
      await store.commit({ key, expectedVersion: 0, kind: 'begin', incarnation, attributes: '', entries })
    }
    // Start from the current record, to keep updates made while the replacement was being written.
    const next = { ...this.record, ...record, generation }
    await this.writeRecord(next)
    const version = this.#version
    this.record = next
    this.#hasUnread = false
    this.#version = entries.length
    this.countAnew()
    this.count(entries)
    source.written(pending)
    if (version > 0)
      await endGeneration(store, this.#key(before)).catch(() => {
        // Ignore the error: no record refers to the old generation, so leaving it only wastes space.
      })
  }

  writeRecord(record: DocRecord = this.record): Promise<void> {
    const stored = this.isAhead ? { ...record, epoch: AHEAD_EPOCH } : record
    return this.store.setValue(recordName(this.#tenant, this.#id), writeRecord(stored))
  }
}

/** Reads the stored document as loadable parts. */
export async function readParts(store: Store, key: DocumentKey): Promise<Uint8Array[]> {
  const stored = await readStored(store, key)
  return stored === undefined ? [] : blocksOf(stored.content)
}

/**
 * Returns how many of `entries` a failed write actually stored. `others` counts unexpected entries that precede them.
 * These appear if the previous leader tab wrote to the log after this tab had read it.
 */
export async function findWritten(
  store: Store,
  key: DocumentKey,
  version: number,
  entries: readonly NewEntry[],
): Promise<{ readonly written: number; readonly others: number }> {
  const head = await store.head(key)
  const found = (head && (await readLog(store, head, { after: version }))) ?? []
  for (let written = Math.min(found.length, entries.length); written > 0; written -= 1) {
    const last = found.slice(-written)
    if (last.every(({ change }, i) => isSame(change, (entries[i] as NewEntry).change)))
      return { written, others: found.length - written }
  }
  return { written: 0, others: found.length }
}

export function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i])
}

/** Deletes a generation that no record refers to any more. */
export async function endGeneration(store: Store, key: DocumentKey): Promise<void> {
  const head = await store.head(key)
  if (head === undefined || head.deleted) return
  const entries = [{ change: new Uint8Array(0), attributes: '' }]
  const { version, incarnation } = head
  await store.commit({ key, expectedVersion: version, kind: 'end', incarnation, entries })
}
