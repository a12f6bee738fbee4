/** An in-memory document that sends its local changes automatically, for clients without local storage. */
import { type Actor, type FieldSpecs, type JsonValue, type Schema, SchemaDoc, type TypeTable } from '@joinery/core'
import type { Subscribed } from '../wire/frames.ts'
import { type RefusalCode, SessionRefusal } from '../wire/refusal.ts'
import { changesAfter } from './own-history.ts'
import { RemoteDocument } from './remote-document.ts'
import type { DocumentSession, FollowedEvents, RemoteOptions } from './remote-types.ts'
import type { Outgoing, PendingChange } from './send-window.ts'

interface Waiter {
  readonly holds: () => boolean
  readonly resolve: () => void
  readonly reject: (error: SessionRefusal) => void
}

/** Options for following a document with a `ClientSession`. */
export interface FollowedOptions<S extends FieldSpecs>
  extends Pick<RemoteOptions, 'id' | 'type' | 'position' | 'stored' | 'windowBytes'> {
  /** The identity and clock with which local changes are made. */
  readonly actor: Actor
  /** The document's root fields. */
  readonly schema?: Schema<S>
  /** Container types to accept beyond those in the schema. If omitted, documents with other types are refused. */
  readonly types?: TypeTable
  /** An existing local copy of the document. */
  readonly doc?: SchemaDoc<S, JsonValue>
  /** Returns the incarnation name to use if this client creates the document. */
  readonly newIncarnation?: () => string
  /** Overrides how the document is built from the server's snapshot and changes (none for a new document). */
  readonly make?: (parts: readonly Uint8Array[]) => SchemaDoc<S, JsonValue>
  /** If true, changes are sent only when passed to `offer`, so that the caller can store them first. */
  readonly offered?: boolean
  /** Local changes already in `doc` are sent without `offer` up to this counter. By default, all are sent. */
  readonly through?: number
}

/** An in-memory document that sends its local changes automatically, for clients without local storage. */
export class FollowedDocument<S extends FieldSpecs = FieldSpecs> extends RemoteDocument {
  /** The options that the document was created with. */
  declare readonly options: FollowedOptions<S> & RemoteOptions
  #waiters: Waiter[] = []
  #pending: PendingChange[] = []
  #stored = 0
  #unsubscribe: (() => void) | undefined
  readonly #isOffered: boolean
  readonly #events: FollowedEvents

  constructor(options: FollowedOptions<S>, events: FollowedEvents = {}) {
    const { doc, through, actor } = options
    const remote: RemoteOptions = {
      ...options,
      pending: () => this.#pending,
      make: (parts) => {
        this.#pending = []
        return this.#follow(makeDoc(options, parts))
      },
    }
    super(remote, {
      ...events,
      onStatus: () => this.#onStatus(),
      onStored: (changes) => {
        this.#drop(
          changes.reduce((end, each) => (each.actor === actor.id ? each.last : end), this.#stored),
          changes,
        )
        events.onStored?.(changes)
      },
    })
    this.#isOffered = options.offered === true
    this.#events = events
    if (doc === undefined) return
    if (through !== undefined) this.#pending = changesAfter(doc, actor.id, through, 'made')
    this.#follow(doc)
  }

  #onStatus(): void {
    this.#wake()
    this.#events.onStatus?.()
  }

  #follow(doc: SchemaDoc<S, JsonValue>): SchemaDoc<S, JsonValue> {
    if (!this.#isOffered) {
      this.#unsubscribe = doc.subscribe(({ origin, header, bytes }) => {
        if (origin !== 'local' || header === undefined || bytes === undefined) return
        this.offer({ bytes, actor: header.actor, last: header.first + header.length - 1 })
        this.#onStatus()
      })
    }
    return doc
  }

  override get doc(): SchemaDoc<S> | undefined {
    return super.doc as SchemaDoc<S> | undefined
  }

  /** Queues a change for sending. Changes are sent in call order. */
  offer({ bytes, actor, last }: Outgoing): void {
    const isKnown = (change: PendingChange): boolean => change.actor === actor && change.last === last
    const known = this.#isOffered ? this.#pending.find(isKnown) : undefined
    if (known === undefined) this.#pending.push({ bytes, actor, last, state: 'written' })
    else known.state = 'written'
    this.send()
  }

  /** Number of local changes that the server has not stored yet. */
  get pending(): number {
    return this.#pending.length + this.lostCount
  }

  /** The counter up to which the server has acknowledged storing the local actor's changes. */
  get stored(): number {
    return this.#stored
  }

  /** Resolves with the document once it is loaded. Rejects with a `SessionRefusal`. */
  async opened(): Promise<SchemaDoc<S>> {
    await this.#until(() => this.doc !== undefined)
    return this.doc as SchemaDoc<S>
  }

  /** Resolves when the server has stored all local changes made so far. Rejects with a `SessionRefusal`. */
  saved(): Promise<void> {
    const last = this.doc?.known(this.options.actor.id) ?? 0
    if (this.refusal !== undefined) return Promise.reject(this.refusal)
    return this.#until(() => last <= this.#stored)
  }

  /** Resolves when a condition holds. Rejects with a `SessionRefusal` if the document is refused before then. */
  #until(holds: () => boolean): Promise<void> {
    if (holds()) return Promise.resolve()
    if (this.refusal !== undefined) return Promise.reject(this.refusal)
    return new Promise((resolve, reject) => this.#waiters.push({ holds, resolve, reject }))
  }

  #wake(): void {
    const all = this.#waiters
    this.#waiters = all.filter(({ holds }) => !holds())
    for (const { holds, resolve } of all) if (holds()) resolve()
  }

  override begin(session: DocumentSession, frame: Subscribed): boolean {
    const isBegun = super.begin(session, frame)
    if (isBegun) this.#drop(frame.known)
    return isBegun
  }

  /** Drops acknowledged changes: up to `stored` for the local actor, and those in `changes` for other actors. */
  #drop(stored: number, changes: readonly Outgoing[] = []): void {
    this.#stored = stored
    const own = this.options.actor.id
    this.#pending = this.#pending.filter((change) =>
      change.actor === own ? change.last > stored : !changes.includes(change),
    )
    this.#wake()
  }

  override fail(code: RefusalCode, message: string): void {
    super.fail(code, message)
    this.#giveUp(new SessionRefusal(code, message))
  }

  /** Stops watching for local changes, and rejects the promises that are still waiting for the server. */
  close(): void {
    this.#unsubscribe?.()
    this.#giveUp(new SessionRefusal('timeout', 'the document was closed'))
  }

  #giveUp(error: SessionRefusal): void {
    for (const { reject } of this.#waiters.splice(0)) reject(error)
  }
}

function makeDoc<S extends FieldSpecs>(
  { actor, schema, types, newIncarnation, make }: FollowedOptions<S>,
  parts: readonly Uint8Array[],
): SchemaDoc<S, JsonValue> {
  if (make !== undefined) return make(parts)
  const options = { actor, ...(schema && { schema }), ...(types && { types }) }
  if (parts.length > 0) return SchemaDoc.load<S>(parts, options)
  return new SchemaDoc<S>({ ...options, incarnation: newIncarnation?.() ?? '' })
}
