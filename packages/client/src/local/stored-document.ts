/**
 * One replica's cursor in a stored document: the log of its current generation, its record, and its stashed edits. The
 * caller holds the document's lock, and reads what other tabs have written before it writes.
 */

import type { DocumentHead, DocumentKey, NewEntry, Store } from '@joinery/sync'
import type { LiveLimits } from '../common/limits.ts'
import { type LoadedReplica, loadRecord } from './load.ts'
import { type DocRecord, documentKey, recordName, type StashedEdit, stashedPrefix, writeRecord } from './records.ts'
import { endGeneration, freeGeneration } from './stored-log.ts'

/** Advances a cursor to the given head. Resolves to false if the document has to be loaded instead. */
export type ReadOn = (stored: StoredDocument, record?: DocRecord, head?: DocumentHead) => Promise<boolean>

type Start = Pick<LoadedReplica, 'found' | 'generation' | 'head' | 'parts'>

export class StoredDocument {
  declare readonly store: Store
  declare readonly stashedPrefix: string
  /** The record as it was last read or written. */
  declare record: DocRecord | undefined
  declare generation: number
  declare version: number
  declare snapshotVersion: number
  /** Entries that were read from the log, and are not appended again. */
  seen: { add(entry: NewEntry): void; has(entry: NewEntry): boolean } | undefined
  readonly #scope: string
  readonly #id: string
  /** The size of the entries after the snapshot. */
  #bytes = 0
  /** Completes a switch of generations whose last write has failed, but may have taken effect. */
  #switch: { readonly generation: number; complete(): void } | undefined

  constructor(store: Store, scope: string, id: string, { found, generation, head, parts }: Start) {
    this.store = store
    this.stashedPrefix = stashedPrefix(scope, id)
    this.#scope = scope
    this.#id = id
    this.record = found
    this.generation = generation
    this.version = head?.version ?? 0
    this.snapshotVersion = head?.snapshotVersion ?? 0
    for (const { length } of parts.slice(this.snapshotVersion && 1)) this.#bytes += length
  }

  readonly #key = (generation = this.generation): DocumentKey => documentKey(this.#scope, this.#id, generation)

  /** Returns whether the cursor is at the end of the log. Otherwise the document has to be loaded again. */
  async catchUp(readOn?: ReadOn): Promise<boolean> {
    const { store } = this
    const record = await loadRecord(store, this.#scope, this.#id)
    if (record?.generation === this.#switch?.generation) this.#switch?.complete()
    this.#switch = undefined
    if (record && record.generation > this.generation) return false
    const head = await store.head(this.#key())
    if (!(readOn ? await readOn(this, record, head) : (head?.version ?? 0) === this.version)) return false
    this.record = record
    return true
  }

  /** Appends the entries that the log does not have yet. */
  async append(incarnation: string, all: readonly NewEntry[]): Promise<void> {
    const entries = all.filter((entry) => !this.seen?.has(entry))
    if (entries.length === 0) return
    const kind = this.version === 0 ? 'begin' : 'append'
    await this.store.commit({ key: this.#key(), expectedVersion: this.version, kind, incarnation, entries })
    this.advance(entries)
  }

  /** Writes a new generation, and then the record that names it, so that a crash leaves one of the two intact. */
  async replace(incarnation: string, entries: NewEntry[], record: DocRecord, onWritten: () => void): Promise<void> {
    const { store } = this
    const before = this.#key()
    const generation = await freeGeneration(store, this.#key, this.generation + 1)
    const key = this.#key(generation)
    if (entries.length > 0) await store.commit({ key, expectedVersion: 0, kind: 'begin', incarnation, entries })
    const complete = (): void => {
      this.#switch = undefined
      this.generation = generation
      this.restart(0)
      this.advance(entries)
      onWritten()
    }
    this.#switch = { generation, complete }
    await this.writeRecord({ ...record, generation })
    complete()
    await endGeneration(store, before).catch(() => {
      // Ignore the error: no record refers to the old generation, so leaving it only wastes space.
    })
  }

  async writeRecord(record: DocRecord): Promise<void> {
    const text = writeRecord(record)
    if (this.record && text === writeRecord(this.record)) return
    await this.store.setValue(recordName(this.#scope, this.#id), text)
    this.record = record
  }

  /** Stores additional stashed edits under `name`. */
  stash(name: string | number, edits: readonly StashedEdit[]): Promise<void> {
    return this.store.setValue(this.stashedPrefix + name, JSON.stringify(edits))
  }

  isLong({ journalEntriesMax, journalBytesMax }: LiveLimits): boolean {
    return this.version - this.snapshotVersion > journalEntriesMax || this.#bytes > journalBytesMax
  }

  /** Compacts the log into a snapshot that contains all of it. */
  async fold(incarnation: string, { change: bytes, attributes }: NewEntry): Promise<void> {
    const { version } = this
    this.restart(version)
    await this.store.compact(this.#key(), { version, incarnation, bytes, attributes }, version).catch(() => {
      // Ignore the error: the log is intact, and compaction is retried after the log has grown again.
    })
  }

  /** Moves the cursor to a snapshot. */
  restart(snapshotVersion: number): void {
    this.version = snapshotVersion
    this.snapshotVersion = snapshotVersion
    this.#bytes = 0
    this.seen = undefined
  }

  /** Moves the cursor past entries. */
  advance(entries: readonly NewEntry[]): void {
    this.version += entries.length
    for (const { change } of entries) this.#bytes += change.length
  }
}

export function isSame(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i])
}
