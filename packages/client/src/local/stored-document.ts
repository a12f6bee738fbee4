/**
 * What the storage has of a document: a log in one generation, the record that names it, and parked edits. Its methods each do one step of
 * `LogWriter`, which repeats those that fail.
 */

import type { DocumentKey, NewEntry, Position, Store } from '@joinery/sync'
import { blocksOf, readLog } from '@joinery/sync/internal/device'
import type { LiveLimits } from '../limits.ts'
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

/** The document that is written, as it is at the moment. */
export interface LogSource {
  readonly incarnation: string
  readonly pending: readonly LocalChange[]
  /** All of it; undefined where it has types that are not known here: its log stays. */
  snapshot(): NewEntry | undefined
  /** These survive the end of this process now. */
  written(changes: readonly LocalChange[]): void
}

/** What the storage has, to go on from. */
export interface LogStart {
  readonly store: Store
  readonly record: DocRecord
  readonly version: number
  /** Entries behind the snapshot, and their size: what opening the document has to read. */
  readonly entries: number
  readonly bytes: number
}

/** A state that replaces the one before: the document without its pending changes, and these. */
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
  /** A write failed, and may have been done all the same. */
  isUnsure = false
  /** Others may have changes of the actor that the log lacks. */
  isAhead = false
  /** The log has entries that were never read here: it must not be folded. */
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

  /** Goes on in another store, which has nothing of the document yet. */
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

  /** Parks edits beside those that are. */
  park(name: string, edits: readonly ParkedEdit[]): Promise<void> {
    return this.store.setValue(parkedPrefix(this.#tenant, this.#id) + name, JSON.stringify(edits))
  }

  /** Removes all parked edits, except some, which are written under a new name. */
  async dropParked(name: string, kept: readonly ParkedEdit[]): Promise<void> {
    const parked = await this.store.values(parkedPrefix(this.#tenant, this.#id))
    if (kept.length > 0) await this.park(name, kept)
    for (const before of parked) await this.store.setValue(before.name, undefined)
  }

  /** These entries are in the log, or about to be written. */
  count(entries: readonly NewEntry[]): void {
    this.#entries += entries.length
    for (const { change } of entries) this.#bytes += change.length
  }

  isLong({ journalEntriesMax, journalBytesMax }: LiveLimits): boolean {
    return this.#entries > journalEntriesMax || this.#bytes > journalBytesMax
  }

  /** The log is about to be folded into a snapshot. */
  countAnew(): void {
    this.#entries = 0
    this.#bytes = 0
  }

  /** Folds the log into this snapshot of it. What cannot be folded stays a log, and nothing waits for it. */
  async fold(incarnation: string, { change: bytes, attributes }: NewEntry): Promise<void> {
    const version = this.#version
    if (version === 0 || this.#hasUnread) return
    const folded = { version, incarnation, bytes, attributes }
    await this.store.compact(this.#key(this.record.generation), folded, version).catch(() => {
      // The log stays complete, and is folded when it has grown again.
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
    // The actor is recorded before anything that it wrote: no later epoch of the storage may use it.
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
    // What was marked since then is newer than what is replaced.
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
        // No record refers to the old generation, so it only takes up space.
      })
  }

  writeRecord(record: DocRecord = this.record): Promise<void> {
    const stored = this.isAhead ? { ...record, epoch: AHEAD_EPOCH } : record
    return this.store.setValue(recordName(this.#tenant, this.#id), writeRecord(stored))
  }
}

/** The document as it is in the storage now, as parts to load. */
export async function readParts(store: Store, key: DocumentKey): Promise<Uint8Array[]> {
  const stored = await readStored(store, key)
  return stored === undefined ? [] : blocksOf(stored.content)
}

/**
 * How many of these entries are stored, after a write that failed. Before them there may be others: what the tab before was writing when it
 * ended, and this one did not see when it read.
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

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i])
}

/** Ends a generation that no record names any more, and frees its space. */
export async function endGeneration(store: Store, key: DocumentKey): Promise<void> {
  const head = await store.head(key)
  if (head === undefined || head.deleted) return
  const entries = [{ change: new Uint8Array(0), attributes: '' }]
  const { version, incarnation } = head
  await store.commit({ key, expectedVersion: version, kind: 'end', incarnation, entries })
}
