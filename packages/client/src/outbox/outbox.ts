/** Counts the unsent edits of closed documents, and sends them whenever the client is online. */

import type { ClientParts, Counts } from '../client/parts.ts'
import { Listeners } from '../common/listeners.ts'
import { type ClientContext, ofPresentPerson } from '../document/context.ts'
import type { Document } from '../document/documents.ts'
import { connectWaitMs } from '../local/retry.ts'
import { usableStorage } from '../local/storage-error.ts'
import type { OpenStorage } from '../local/storage-provider.ts'
import { Background } from './background.ts'
import { type Delivery, deliver, type Outcome } from './deliver.ts'
import { readEdits, type StoredEdits, unsent, unsentIn } from './stored-edits.ts'

export interface Entry extends StoredEdits, Pick<Delivery, 'options'> {
  /** How the last attempt has ended. Undefined if the next one is due. */
  state?: Outcome | undefined
}

/** Whether a document has edits that may still be sent. */
export const isWaiting = (entry: Entry | undefined): boolean => !!entry?.pending && entry.state !== 'refused'

const outboxes = new WeakMap<ClientParts, Outbox>()

/** Returns a client's outbox, and attaches it on the first call. */
export function outboxOf(parts: ClientParts): Outbox {
  const outbox = outboxes.get(parts) ?? new Outbox(parts)
  outboxes.set(parts, outbox)
  return outbox
}

export class Outbox {
  declare readonly background: Background
  /** The documents that had unsent or stashed edits when they were last closed or read. */
  readonly entries: Map<string, Entry> = new Map()
  /** Emitted when the server has stored the edits of a document whose schema is known. */
  readonly saved: Delivery['saved'] = new Listeners()
  /** Emitted when a closed document has nothing left that could be sent. */
  readonly settled: Listeners<[id: string]> = new Listeners()
  /** Resolves when the current user's storage has been searched. */
  loaded: Promise<void> | undefined
  readonly #parts: ClientParts
  readonly #sending = new Map<string, Promise<void>>()
  /** The documents that could not be read, and so may have uncounted edits. */
  readonly #unread = new Set<string>()
  /** The context of the user whose edits these are. Undefined after closing. */
  #context: ClientContext | undefined
  /** The context of the last complete search. */
  #searched: ClientContext | undefined
  /** Incremented when the connection or the user's turn ends. */
  #period = 0
  #tell: ((id: string) => void) | undefined
  #failures = 0
  #cancelRetry: (() => void) | undefined

  constructor(parts: ClientParts) {
    const { context, documents } = parts
    this.#parts = parts
    this.#context = ofPresentPerson(context)
    this.background = new Background(documents)
    const cancel = (id: string) => this.background.cancel(id)
    parts.attach({
      unsent,
      beforeUse: cancel,
      onConnection: () => this.#connect(),
      onStorage: () => this.#startSearch(),
      status: () => this.#count(),
      close: async () => {
        this.#context = undefined
        this.#cancelRetry?.()
        await this.#interrupt()
      },
    })
    documents.ended.add((document, isDue) => this.#take(document, isDue))
    documents.removed.add((id, isDeleted) => isDeleted || this.#change(id, undefined))
    this.#startSearch()
  }

  /** Updates a document's entry from the storage. */
  async read(id: string): Promise<void> {
    const [context, before] = [this.#context, this.entries.get(id)]
    const edits = await (context && readEdits(context, id))?.catch(() => {
      // `client.unsent()` lists an unreadable document, and opening it reports the error.
      this.#unread.add(id)
      this.#retryLater()
    })
    if (edits) this.#unread.delete(id)
    this.#parts.touch()
    if (!edits || context !== this.#context || before !== this.entries.get(id) || this.#sending.has(id)) return
    this.#set(id, { ...before, ...edits, state: before?.changes === edits.changes ? before.state : undefined })
  }

  /** Sends a document's edits if they are due, and resolves after the attempt. */
  send(id: string): Promise<void> | undefined {
    const [entry, context] = [this.entries.get(id), this.#context]
    const isDue = entry?.pending && !entry.state && context?.session.online
    if (isDue && !this.#sending.has(id) && !this.#parts.documents.isOpen(id))
      this.#sending.set(id, this.#attempt(id, entry, context))
    return this.#sending.get(id)
  }

  #count(): Counts {
    const counted = this.#searched?.turn === this.#parts.context.turn && this.#unread.size === 0
    const count = { pending: 0, refused: 0, counted }
    let open: Set<unknown> | undefined
    for (const [id, { state, pending, changes, stashed }] of this.entries) {
      open ??= new Set([...this.#parts.documents.living].map((each) => each.isReady && each.id))
      // Handles count their own edits.
      if (open.has(id)) continue
      count.refused += stashed
      if (state === 'refused') count.refused += changes
      else count.pending += pending
    }
    return count
  }

  #startSearch(): void {
    this.#searched = undefined
    this.#unread.clear()
    this.loaded = this.#context && this.#search(this.#context)
  }

  async #search(context: ClientContext): Promise<void> {
    try {
      const storage = await usableStorage(context)
      if (context !== this.#context) return
      if (storage) await this.#readAll(storage, context)
      else if (context.hasStorage) return
      if (context === this.#context) this.#searched = context
      this.#parts.touch()
    } catch {
      // The edits stay in the storage, and the search is repeated.
      this.loaded = undefined
      this.#retryLater()
    }
  }

  async #readAll(storage: OpenStorage, context: ClientContext): Promise<void> {
    const { documents } = this.#parts
    const onEdits = (id: string) => this.read(id)
    this.#tell ??= await context.tabs?.watch?.({ name: context.drawActorId(), documents, onEdits })
    const ids = await unsentIn(storage, context, 'grown')
    // Each tab starts elsewhere, and drops the documents that the others have sent.
    if (ids.length > context.limits.sendingDocumentsMax) ids.push(...ids.splice(0, context.host.random() * ids.length))
    for (const id of ids) await this.read(id)
  }

  /** Takes over from a handle that has been closed. */
  #take({ id, status: { pending, refused }, replicas, turn }: Document, isDue: boolean): void {
    if (turn !== this.#context?.turn || !this.#parts.isDurable()) return
    // The other options would keep the handle and its content in memory.
    const { schema, type, types, seed, incarnationSuffix = '' } = replicas.options
    const options = { schema, type, types, seed, incarnationSuffix }
    const wasKnown = this.entries.has(id)
    const stashed = isDue ? refused : Math.max(0, refused - pending)
    this.#change(id, { options, pending, changes: pending, stashed, state: isDue ? undefined : 'refused' })
    // Edits of closed pages are not pending in a handle until it has their dependencies.
    if (wasKnown && !pending) void this.read(id)
  }

  #change(id: string, entry: Entry | undefined): void {
    if (entry?.pending || this.entries.has(id)) this.#tell?.(id)
    this.#set(id, entry)
  }

  #set(id: string, entry: Entry | undefined): void {
    const wasKnown = this.entries.delete(id)
    if (entry?.pending || entry?.stashed) this.entries.set(id, entry)
    if (wasKnown && !isWaiting(entry)) this.settled.emit(id)
    this.#parts.touch()
    this.#connect()
  }

  /** Follows the connection and the user, and starts what is due. */
  #connect(): void {
    const { context } = this.#parts
    if (!this.#context) return
    const isOtherUser = context.turn !== this.#context.turn
    if (isOtherUser || !context.session.online) void this.#interrupt()
    if (isOtherUser) {
      this.entries.clear()
      this.#context = ofPresentPerson(context)
      this.#startSearch()
    }
    if (!context.session.online) return
    for (const id of this.entries.keys())
      if (this.#sending.size < context.limits.sendingDocumentsMax) void this.send(id)
  }

  #interrupt(): Promise<unknown> {
    this.#period += 1
    return Promise.all([...this.#sending.keys()].map((id) => this.background.cancel(id)))
  }

  async #attempt(id: string, entry: Entry, context: ClientContext): Promise<void> {
    const period = this.#period
    const isWanted = () => period === this.#period
    let next: Entry = { ...entry, state: 'attempted' }
    try {
      const state = await deliver(this.background, { ...entry, id, context, isWanted, saved: this.saved })
      if (state) next = { ...entry, ...(await readEdits(context, id)), state }
    } catch {
      // The storage has failed. The edits stay there for the next attempt.
    }
    this.#sending.delete(id)
    if (entry !== this.entries.get(id) || !isWanted()) return this.#connect()
    this.#change(id, next)
    if (!next.pending) this.#failures = 0
    else if (next.state === 'attempted') this.#retryLater()
  }

  /** Repeats a failed search or read, and the attempts that have left edits without a refusal. */
  #retryLater(): void {
    this.#cancelRetry ??= this.#context?.host.setTimer(connectWaitMs(this.#context, this.#failures++), () => {
      this.#cancelRetry = undefined
      for (const entry of this.entries.values()) if (entry.state === 'attempted') entry.state = undefined
      if (!this.loaded) this.#startSearch()
      for (const id of this.#unread) void this.read(id)
      this.#connect()
    })
  }
}
