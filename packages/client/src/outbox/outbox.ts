/** Counts the unsent edits of closed documents, and sends them whenever the client is online. */
import { type ClientContext, ofPresentPerson } from '../client/context.ts'
import { Listeners } from '../client/listeners.ts'
import type { ClientParts } from '../client/parts.ts'
import type { Document } from '../document/documents.ts'
import { connectWaitMs } from '../local/retry.ts'
import { usableStorage } from '../local/storage-error.ts'
import { Background } from './background.ts'
import { deliver, type Outcome, type Shape } from './deliver.ts'
import { watchTabs } from './other-tabs.ts'
import { findUnsent, readEdits, type StoredEdits } from './stored-edits.ts'

interface Entry extends Omit<StoredEdits, 'type'> {
  /** `resting` follows an attempt that has left edits without a refusal. */
  state: 'due' | 'resting' | Exclude<Outcome, 'sent'>
  readonly shape?: Shape | undefined
  readonly attempts?: number
}

const outboxes = new WeakMap<ClientParts, Outbox>()

/** Returns a client's outbox, and attaches it on the first call. */
export function outboxOf(parts: ClientParts): Outbox {
  const outbox = outboxes.get(parts) ?? new Outbox(parts)
  outboxes.set(parts, outbox)
  return outbox
}

export class Outbox {
  readonly background: Background
  /** Emitted when the server has stored the edits of a document whose schema is known. */
  readonly saved: Listeners<[id: string, root: Document['root']]> = new Listeners()
  /** Emitted when a closed document has nothing left that could be sent. */
  readonly settled: Listeners<[id: string]> = new Listeners()
  /** Resolves when the current user's storage has been searched. */
  #searched: Promise<void>
  readonly #parts: ClientParts
  readonly #entries = new Map<string, Entry>()
  readonly #sending = new Map<string, Promise<void>>()
  readonly #timers = new Set<() => void>()
  /** The context of the user whose edits these are. Undefined after closing. */
  #context: ClientContext | undefined
  /** Set while online. */
  #connection: AbortController | undefined
  #tell: Awaited<ReturnType<typeof watchTabs>> | undefined

  constructor(parts: ClientParts) {
    const { context, documents } = parts
    this.#parts = parts
    this.#context = ofPresentPerson(context)
    this.background = new Background(documents)
    const cancel = (id: string) => this.background.cancel(id)
    parts.attach({
      beforeOpen: cancel,
      beforeRemove: cancel,
      onConnection: () => this.#connect(),
      status: () => this.#count(),
      close: () => this.#close(),
    })
    documents.begun.add(({ id }) => this.#tell?.({ opened: [id] }))
    documents.ended.add((document, isWaiting) => this.#take(document, isWaiting))
    documents.removed.add((id, isDeleted) => !isDeleted && this.#change(id, undefined))
    this.#searched = this.#search(this.#context)
  }

  /** Returns the ids of the documents whose edits are waiting to be sent. */
  async waiting(): Promise<string[]> {
    await this.#searched
    return [...this.#entries].flatMap(([id, { pending, state }]) => (pending > 0 && state !== 'refused' ? id : []))
  }

  /** Returns the state of a closed document's unsent edits, or undefined if it has none. */
  async editsOf(id: string): Promise<'waiting' | 'refused' | undefined> {
    await this.#searched
    if (!this.#entries.has(id)) await this.#inspect(id)
    const entry = this.#entries.get(id)
    return entry && (entry.pending > 0 && entry.state !== 'refused' ? 'waiting' : 'refused')
  }

  /** Sends a document's edits ahead of the others, and resolves after the attempt. */
  async flush(id: string): Promise<void> {
    await this.editsOf(id)
    this.#start(id)
    await this.#sending.get(id)
  }

  #count(): { pending: number; refused: number } {
    const count = { pending: 0, refused: 0 }
    if (this.#entries.size === 0) return count
    // Handles count their own edits.
    const open = new Set([...this.#parts.documents.living].map(({ id, isReady }) => isReady && id))
    for (const [id, { state, pending, changes, parked }] of this.#entries) {
      if (open.has(id)) continue
      count.pending += state === 'refused' ? 0 : pending
      count.refused += parked + (state === 'refused' ? changes : 0)
    }
    return count
  }

  async #search(context: ClientContext, attempts = 0): Promise<void> {
    try {
      const storage = await usableStorage(context)
      if (!storage || context !== this.#context) return
      const { tabs } = context
      const open = () => [...this.#parts.documents.living].map(({ id }) => id)
      this.#tell ??= tabs && (await watchTabs(tabs, context.drawActorId(), open, (id) => void this.#inspect(id)))
      for (const id of await findUnsent(storage, context)) await this.#inspect(id)
    } catch {
      // The edits stay in the storage, and the search is repeated.
      this.#later(attempts, () => void this.#search(context, attempts + 1))
    }
  }

  /** Reads a document's entry from the storage. */
  async #inspect(id: string): Promise<void> {
    const [context, before] = [this.#context, this.#entries.get(id)]
    const edits = await (context && readEdits(context, id))?.catch(() => {
      // `client.unsent()` lists an unreadable document, and opening it reports the error.
    })
    if (!edits || context !== this.#context || before !== this.#entries.get(id) || this.#sending.has(id)) return
    const state = before?.changes === edits.changes ? before.state : 'due'
    this.#set(id, before && state === 'resting' ? before : { ...edits, state, shape: before?.shape })
  }

  /** Takes over from a handle that has been closed. */
  #take({ id, status, replicaOptions, turn }: Document, isWaiting: boolean): void {
    if (turn !== this.#context?.turn || !this.#parts.isDurable()) return
    const { pending, refused } = status
    const { schema, type, types, seed, incarnationSuffix = '' } = replicaOptions
    const wasKnown = this.#entries.has(id)
    const changes = Math.min(pending, refused)
    const entry = isWaiting
      ? ({ state: 'due', pending, changes: pending, parked: refused } as const)
      : ({ state: 'refused', pending, changes, parked: refused - changes } as const)
    this.#change(id, { shape: { schema, type, types, seed, incarnationSuffix }, ...entry })
    // Edits of closed pages are not pending in a handle until it has their dependencies.
    if (wasKnown && pending === 0) void this.#inspect(id)
  }

  #change(id: string, entry: Entry | undefined): void {
    if (entry?.pending || this.#entries.has(id)) this.#tell?.({ changed: [id] })
    this.#set(id, entry)
  }

  #set(id: string, entry: Entry | undefined): void {
    const wasKnown = this.#entries.delete(id)
    if (entry && entry.pending + entry.parked > 0) this.#entries.set(id, entry)
    if (wasKnown && (!entry?.pending || entry.state === 'refused')) this.settled.emit(id)
    this.#parts.touch()
    this.#connect()
  }

  /** Follows the connection and the user, and starts what is due. */
  #connect(): void {
    const { context } = this.#parts
    if (!this.#context) return
    const isOtherUser = context.turn !== this.#context.turn
    if (isOtherUser || !context.session.online) {
      this.#connection?.abort()
      this.#connection = undefined
    }
    if (isOtherUser) {
      this.#entries.clear()
      this.#context = ofPresentPerson(context)
      this.#searched = this.#search(this.#context)
    }
    if (!context.session.online) return
    this.#connection ??= new AbortController()
    for (const id of this.#entries.keys()) if (this.#sending.size < context.limits.sendingDocumentsMax) this.#start(id)
  }

  #start(id: string): void {
    const [entry, context, signal] = [this.#entries.get(id), this.#context, this.#connection?.signal]
    const isDue = entry?.state === 'due' && entry.pending > 0
    if (!isDue || !context || !signal || this.#sending.has(id) || this.#parts.documents.isOpen(id)) return
    const { shape, attempts = 0 } = entry
    const sending = this.#send(id, context, shape, signal)
      .catch(() => {
        // The connection has ended or the storage has failed. The edits stay stored for the next attempt.
        return undefined
      })
      .then((result) => {
        this.#sending.delete(id)
        if (entry !== this.#entries.get(id) || signal.aborted) return this.#connect()
        const next: Entry = { ...entry, state: 'resting', attempts: attempts + 1, ...result }
        this.#change(id, next)
        if (next.state !== 'resting' || next.pending === 0) return
        this.#later(attempts, () => {
          next.state = 'due'
          this.#connect()
        })
      })
    this.#sending.set(id, sending)
  }

  async #send(
    id: string,
    context: ClientContext,
    known: Shape | undefined,
    signal: AbortSignal,
  ): Promise<Partial<Entry>> {
    // Another tab may have sent the edits.
    const edits = await readEdits(context, id)
    const shape = known ?? edits.type
    if (edits.pending === 0 && !known) return edits
    if (!shape) return { ...edits, state: 'needs-handle' }
    const onSaved = (root: Document['root']): void => this.saved.emit(id, root)
    const outcome = await deliver(this.background, { id, context, shape, onSaved }, signal)
    return outcome ? { ...(await readEdits(context, id)), ...(outcome !== 'sent' && { state: outcome }) } : {}
  }

  #later(attempts: number, task: () => void): void {
    const cancel = this.#context?.host.setTimer(connectWaitMs(this.#context, attempts), () => {
      if (cancel && this.#timers.delete(cancel)) task()
    })
    if (cancel) this.#timers.add(cancel)
  }

  async #close(): Promise<void> {
    this.#context = undefined
    this.#connection?.abort()
    for (const cancel of this.#timers) cancel()
    await Promise.all([...this.#sending.keys()].map((id) => this.background.cancel(id)))
  }
}
