/** A client's subscription to a document list. Each connection delivers the whole list, then only changes. */

import { Receiver, TRANSFER_BYTES_MAX } from '../session/client/receiver.ts'
import type { DocumentSession, Followed, FollowState, SubscribeRequest } from '../session/client/remote-types.ts'
import type { Chunk, Subscribed, Update } from '../session/wire/frames.ts'
import { type RefusalCode, SessionRefusal } from '../session/wire/refusal.ts'
import { type ListedValue, type ListQuery, type PlainValue, writeListQuery } from './list-query.ts'
import { decodeListUpdate, type ListUpdate } from './list-update.ts'

/** Selects the documents of a `RemoteList`. */
export interface RemoteListOptions {
  /** The id prefix of the listed documents. */
  readonly prefix: string
  /** The fields, filter and order of the list. */
  readonly query: ListQuery
}

/** The callbacks of a `RemoteList`. */
export interface RemoteListEvents<Value extends ListedValue = PlainValue> {
  /** Called with the whole list, and then with each change to it. */
  readonly onUpdate: (update: ListUpdate<Value>) => void
  /** Called when `state` or `refusal` changes. */
  readonly onStatus: () => void
}

/** Flow-control window, large enough for thousands of documents without waiting for credit. */
const WINDOW_BYTES = 2_097_152

/** A client's subscription to a filtered list of documents, which is renewed on each connection. */
export class RemoteList<Value extends ListedValue = PlainValue> implements Followed {
  /** Uses this instance as its id, so that several lists with the same prefix can be subscribed to at once. */
  readonly options: Followed['options'] = { id: this }
  readonly #asked: RemoteListOptions
  readonly #events: RemoteListEvents<Value>
  readonly #receiver = new Receiver()
  #session: DocumentSession | undefined
  #handle = 0
  #state: FollowState = 'connecting'
  #refusal: SessionRefusal | undefined

  constructor(options: RemoteListOptions, events: RemoteListEvents<Value>) {
    this.#asked = options
    this.#events = events
  }

  /** The subscription state. Becomes `live` once the whole list has been received. */
  get state(): FollowState {
    return this.#state
  }

  /** Why the server refused the list, if it did. */
  get refusal(): SessionRefusal | undefined {
    return this.#refusal
  }

  get handle(): number {
    return this.#handle
  }

  get followable(): boolean {
    return this.#refusal === undefined
  }

  request(number: number): SubscribeRequest {
    const { prefix, query } = this.#asked
    const nothing = { actor: '', from: { by: 'nothing' }, resume: undefined } as const
    const asked = { id: prefix, type: 'list', window: WINDOW_BYTES, ...nothing }
    return { kind: 'subscribe', request: number, ...asked, query: writeListQuery(query) }
  }

  begin(session: DocumentSession, { handle, window }: Subscribed): boolean {
    this.#session = session
    this.#handle = handle
    this.#receiver.begin(window)
    return true
  }

  suspend(isWaking?: boolean): void {
    this.#session = undefined
    this.#handle = 0
    if (isWaking) return
    // Clear the refusal: the next connection may accept the list.
    this.#refusal = undefined
    if (this.#state !== 'connecting') this.#become('connecting')
  }

  /** Called by the session with an update from the server. */
  update({ payload }: Pick<Update, 'payload'>): void {
    this.#events.onUpdate(decodeListUpdate(this.#session?.packer?.unpack(payload, TRANSFER_BYTES_MAX) ?? payload))
  }

  /** Called by the session with part of a large update, which is applied once it is complete. */
  chunk(frame: Chunk): void {
    const whole = this.#receiver.join(frame)
    if (whole !== undefined) this.update(whole)
  }

  taken(size: number): void {
    const bytes = this.#receiver.taken(size)
    if (bytes !== undefined) this.#session?.send({ kind: 'credit', handle: this.#handle, bytes })
  }

  /** Called by the session when the subscription has caught up with the server. */
  synced(): void {
    this.#become('live')
  }

  /** Marks the list as refused, for the given reason. */
  fail(code: RefusalCode, message: string): void {
    this.#refusal = new SessionRefusal(code, message)
    this.#become('refused')
  }

  /** Clears the refusal. Returns false, meaning that the list must be subscribed to again. */
  retry(): boolean {
    this.#refusal = undefined
    this.#become('connecting')
    return false
  }

  #become(state: FollowState): void {
    this.#state = state
    this.#events.onStatus()
  }

  // These callbacks do nothing: lists are read-only and have no presence, authors or roles.
  /** Does nothing, because a list sends no changes. */
  acknowledged(): void {}
  /** Does nothing, because a list sends no changes. */
  refused(): void {}
  /** Does nothing, because a list has no presence. */
  peers(): void {}
  /** Does nothing, because a list has no role of its own. */
  permitted(): void {}
  /** Does nothing, because a list has no authors. */
  named(): void {}
}
