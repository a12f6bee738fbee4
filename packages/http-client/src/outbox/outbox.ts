/**
 * The outbox holds pending requests, refused requests and the last known value of each document. Changes apply to
 * memory immediately and are persisted to the queue in order.
 *
 * All documents share one FIFO, because the server tracks the highest `SEQ` per node: if requests were sent
 * concurrently, a retry of an earlier one would be refused as stale.
 */
import type { ClientError } from '../errors.ts'
import type { Host } from '../host.ts'
import type { ClientLimits } from '../limits.ts'
import type { QueueChange } from '../queue/port.ts'
import type { DocumentState } from '../types.ts'
import { buildView, type DocumentView } from '../view/document-view.ts'
import { DocumentQueue } from './document-queue.ts'
import {
  type Contents,
  type DocumentRecord,
  documentKey,
  type Entry,
  entryKey,
  handleOf,
  lengthOf,
  META_KEY,
  type Meta,
  type RefusedRecord,
  refusedKey,
  SEAL_KEY,
  type Seal,
} from './records.ts'
import type { Writer } from './writer.ts'

/** The deferred promise behind a request's `saved()`. */
export interface Waiter {
  readonly promise: Promise<DocumentState>
  resolve(state: DocumentState): void
  reject(error: ClientError): void
}

export interface OutboxOptions {
  readonly contents: Contents & { readonly meta: Meta }
  readonly writer: Writer
  readonly host: Host
  readonly limits: ClientLimits
  /** Called after every change that may affect a view or the status. */
  readonly changed: () => void
}

export class Outbox {
  readonly meta: Meta
  readonly host: Host
  readonly limits: ClientLimits
  /** Queued requests, oldest first. */
  readonly entries: Entry[]
  readonly refused: Map<number, RefusedRecord>
  readonly waiters: Map<number, Waiter> = new Map()
  /** Cached documents, least recently updated first. */
  readonly #documents: Map<string, { record: DocumentRecord; bytes: number }>
  readonly #views = new Map<string, DocumentView | undefined>()
  readonly #queues = new Map<string, DocumentQueue>()
  readonly #writer: Writer
  readonly #changed: () => void
  #seal: Seal | undefined
  #changes: QueueChange[] = []
  /** The size of each queued or refused entry by handle, cached so that limit checks are cheap. */
  readonly #sizes = new Map<number, { readonly ops: number; readonly bytes: number }>()
  #documentBytes = 0
  queuedOps = 0
  queuedBytes = 0
  /** Number of queued operations, without the refused ones. */
  pendingOps = 0

  constructor({ contents, writer, host, limits, changed }: OutboxOptions) {
    this.meta = contents.meta
    this.host = host
    this.limits = limits
    this.#writer = writer
    this.#changed = changed
    this.entries = [...contents.entries]
    this.refused = new Map(contents.refused.map((record) => [handleOf(record.entry), record]))
    this.#documents = new Map()
    this.#seal = contents.seal
    for (const record of contents.documents) this.#keep(record, JSON.stringify(record).length)
    for (const entry of this.entries) {
      this.#count(entry, JSON.stringify(entry).length)
      this.#inQueue(entry, 'save')
    }
    for (const { entry } of this.refused.values()) this.#count(entry, JSON.stringify(entry).length)
  }

  get seal(): Seal | undefined {
    return this.#seal
  }

  set seal(seal: Seal | undefined) {
    this.#seal = seal
    this.#changes.push([SEAL_KEY, !seal ? undefined : JSON.stringify(seal)])
  }

  /** Queues a new entry. */
  append(entry: Entry): void {
    this.entries.push(entry)
    this.saveEntry(entry)
    this.saveMeta()
  }

  /** Saves a queued entry that has changed. */
  saveEntry(entry: Entry): void {
    const json = JSON.stringify(entry)
    this.#forget(handleOf(entry))
    this.#count(entry, json.length)
    this.#inQueue(entry, 'save')
    this.#changes.push([entryKey(entry.uid), json])
  }

  /** Removes an entry from the queue. */
  dropEntry(entry: Entry): void {
    const at = this.entries.indexOf(entry)
    if (at >= 0) this.entries.splice(at, 1)
    this.#inQueue(entry, 'delete')
    this.#forget(handleOf(entry))
    this.#changes.push([entryKey(entry.uid), undefined])
  }

  /** Removes the first `count` operations of an entry after they have been sent. */
  trimEntry(entry: Extract<Entry, { kind: 'ops' }>, count: number): void {
    this.#changes.push([entryKey(entry.uid), undefined])
    entry.ops = entry.ops.slice(count)
    entry.shown &&= entry.shown.slice(count)
    entry.uid += count
    this.saveEntry(entry)
  }

  addRefused(record: RefusedRecord): void {
    const handle = handleOf(record.entry)
    const json = JSON.stringify(record)
    this.refused.set(handle, record)
    this.#count(record.entry, json.length)
    this.#changes.push([refusedKey(handle), json])
  }

  dropRefused(handle: number): void {
    this.refused.delete(handle)
    this.#forget(handle)
    this.#changes.push([refusedKey(handle), undefined])
  }

  saveMeta(): void {
    this.#changes.push([META_KEY, JSON.stringify(this.meta)])
  }

  #inQueue(entry: Entry, change: 'save' | 'delete'): void {
    const queue = this.queueOf(entry.id)
    this.pendingOps -= queue.ops
    queue[change](entry)
    this.pendingOps += queue.ops
    if (queue.entries.size > 0) this.#queues.set(entry.id, queue)
    else this.#queues.delete(entry.id)
  }

  #count(entry: Entry, bytes: number): void {
    const ops = lengthOf(entry)
    this.#sizes.set(handleOf(entry), { ops, bytes })
    this.queuedOps += ops
    this.queuedBytes += bytes
  }

  #forget(handle: number): void {
    const size = this.#sizes.get(handle)
    if (!size) return
    this.#sizes.delete(handle)
    this.queuedOps -= size.ops
    this.queuedBytes -= size.bytes
  }

  /** The last known state of a document. */
  record(id: string): DocumentRecord | undefined {
    return this.#documents.get(id)?.record
  }

  /** Returns the queued requests for a document, oldest first. */
  entriesOf(id: string): Entry[] {
    return [...this.queueOf(id).entries]
  }

  queueOf(id: string): DocumentQueue {
    return this.#queues.get(id) ?? new DocumentQueue()
  }

  saveRecord(record: DocumentRecord): void {
    const json = JSON.stringify(record)
    this.#keep(record, json.length)
    this.#changes.push([documentKey(record.id), json])
    this.#evict()
  }

  #keep(record: DocumentRecord, bytes: number): void {
    const before = this.#documents.get(record.id)
    if (before) this.#documentBytes -= before.bytes
    this.#documents.delete(record.id)
    this.#documents.set(record.id, { record, bytes })
    this.#documentBytes += bytes
    this.#views.delete(record.id)
  }

  /** Shrinks the cache to its limits, least recently updated first. Keeps documents that have queued requests. */
  #evict(): void {
    const { documentsMax, documentsBytesMax } = this.limits
    if (this.#documents.size <= documentsMax && this.#documentBytes <= documentsBytesMax) return
    const newest = [...this.#documents.keys()].at(-1)
    for (const [id, { bytes }] of this.#documents) {
      if (this.#documents.size <= documentsMax && this.#documentBytes <= documentsBytesMax) return
      if (this.#queues.has(id) || id === newest) continue
      this.#documents.delete(id)
      this.#views.delete(id)
      this.#documentBytes -= bytes
      this.#changes.push([documentKey(id), undefined])
    }
  }

  /** Returns a document's optimistic view. Callers may mutate it by applying the operations they are queuing. */
  view(id: string): DocumentView | undefined {
    if (!this.#views.has(id)) this.show(id, buildView(this.record(id), this.entriesOf(id)))
    return this.#views.get(id)
  }

  show(id: string, view: DocumentView | undefined): void {
    // Clear the whole cache when it is full. Views are rebuilt on demand.
    if (this.#views.size >= this.limits.documentsMax) this.#views.clear()
    this.#views.set(id, view)
  }

  /** Drops a view that is out of date. */
  invalidate(id: string): void {
    this.#views.delete(id)
  }

  waiter(handle: number): Waiter {
    const waiter = this.waiters.get(handle) ?? createWaiter()
    this.waiters.set(handle, waiter)
    return waiter
  }

  takeWaiter(handle: number): Waiter | undefined {
    const waiter = this.waiters.get(handle)
    this.waiters.delete(handle)
    return waiter
  }

  /** Persists all pending changes atomically. */
  commit(): Promise<void> {
    const changes = this.#changes
    this.#changes = []
    this.#changed()
    return this.#writer.write(changes)
  }
}

function createWaiter(): Waiter {
  const { promise, resolve, reject } = Promise.withResolvers<DocumentState>()
  promise.catch(() => {
    // Avoid an unhandled rejection if the application never calls `saved()`.
  })
  return { promise, resolve, reject }
}
