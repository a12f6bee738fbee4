/** A list of documents as the server has it. It arrives whole over each connection, and then in differences. */
import type { Chunk, Subscribe, Subscribed, Update } from '../session/frames.ts'
import { Receiver, TRANSFER_BYTES_MAX } from '../session/receiver.ts'
import { type RefusalCode, SessionRefusal } from '../session/refusal.ts'
import type { DocumentSession, Followed, FollowState } from '../session/remote-types.ts'
import { type ListQuery, writeListQuery } from './list-query.ts'
import { decodeListUpdate, type ListUpdate } from './list-update.ts'

export interface RemoteListOptions {
  /** What the ids of the documents begin with. */
  readonly prefix: string
  readonly query: ListQuery
  /** Whether the server knows of lists. Others refuse the frame without its query, and would end the connection for the query. */
  readonly isServed: () => boolean
}

export interface RemoteListEvents {
  readonly onUpdate: (update: ListUpdate) => void
  /** `state` or `refusal` changed. */
  readonly onStatus: () => void
}

/** A list of thousands of documents arrives without a pause for credit. */
const WINDOW_BYTES = 2_097_152

export class RemoteList implements Followed {
  /** Several lists of one prefix can be asked for at the same time. */
  readonly options: Followed['options'] = { id: this }
  readonly #asked: RemoteListOptions
  readonly #events: RemoteListEvents
  readonly #receiver = new Receiver()
  #session: DocumentSession | undefined
  #handle = 0
  #state: FollowState = 'connecting'
  #refusal: SessionRefusal | undefined

  constructor(options: RemoteListOptions, events: RemoteListEvents) {
    this.#asked = options
    this.#events = events
  }

  /** `live` once all of the list is here. */
  get state(): FollowState {
    return this.#state
  }

  get refusal(): SessionRefusal | undefined {
    return this.#refusal
  }

  get handle(): number {
    return this.#handle
  }

  get followable(): boolean {
    return this.#refusal === undefined
  }

  request(number: number): Subscribe {
    const { prefix, query, isServed } = this.#asked
    const nothing = { actor: '', from: { by: 'nothing' }, resume: undefined } as const
    const asked = { id: prefix, type: 'list', window: WINDOW_BYTES, ...nothing }
    return { kind: 'subscribe', request: number, ...asked, ...(isServed() && { query: writeListQuery(query) }) }
  }

  begin(session: DocumentSession, { handle, window }: Subscribed): boolean {
    this.#session = session
    this.#handle = handle
    this.#receiver.begin(window)
    return true
  }

  suspend(): void {
    this.#session = undefined
    this.#handle = 0
    // What was refused may be possible over the next connection, for instance after an upgrade of the server.
    this.#refusal = undefined
    if (this.#state !== 'connecting') this.#become('connecting')
  }

  update({ payload }: Pick<Update, 'payload'>): void {
    this.#events.onUpdate(decodeListUpdate(this.#session?.packer?.unpack(payload, TRANSFER_BYTES_MAX) ?? payload))
  }

  chunk(frame: Chunk): void {
    const whole = this.#receiver.join(frame)
    if (whole !== undefined) this.update(whole)
  }

  taken(size: number): void {
    const bytes = this.#receiver.taken(size)
    if (bytes !== undefined) this.#session?.send({ kind: 'credit', handle: this.#handle, bytes })
  }

  synced(): void {
    this.#become('live')
  }

  fail(code: RefusalCode, message: string): void {
    this.#refusal = new SessionRefusal(code, message)
    this.#become('refused')
  }

  /** Forgets that the list was refused. Answers false: it has to be subscribed to again. */
  retry(): boolean {
    this.#refusal = undefined
    this.#become('connecting')
    return false
  }

  #become(state: FollowState): void {
    this.#state = state
    this.#events.onStatus()
  }

  // Nothing is sent to a list, and it has no presence, authors or roles of its own.
  acknowledged(): void {}
  refused(): void {}
  peers(): void {}
  permitted(): void {}
  named(): void {}
}
