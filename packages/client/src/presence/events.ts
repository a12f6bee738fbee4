/**
 * One-off events in a document, such as reactions. Each event is delivered at most once to the clients that currently
 * have the document open, and is never stored.
 *
 *     const reactions = documentEvents<{ emoji: string }>(doc)
 *     reactions.subscribe(({ data, who }) => show(data.emoji, who))
 *     await reactions.send({ emoji: '🎉' })
 */

import { decodeUtf8, encodeUtf8, type JsonValue } from '@joinery/core'
import { ClientError, refuse } from '@joinery/http-client/common'
import { facadeOf } from '@joinery/http-client/internal'
import type { EventFrame, SentEvent } from '@joinery/sync/internal'
import { Listeners } from '../common/listeners.ts'
import type { Document } from '../document/documents.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { Sendable } from '../document/presence-types.ts'
import type { LiveDoc } from '../document/types.ts'

/** A one-off event from another client, with its sender. */
export interface ReceivedEvent<E = JsonValue> {
  /** The value that the sender passed to `send`. Its type is not checked at runtime. */
  readonly data: E
  /** The verified sender: `user:ID`, or `node:NAME` for a device with its own key. Otherwise undefined. */
  readonly who: string | undefined
  /** Name of the sender's device. */
  readonly node: string
  /** The sender's key in `presence.others`. */
  readonly session: string
}

/** Sends and receives one-off events among the clients that have a document open. Events are not stored. */
export interface DocumentEvents<E = JsonValue> {
  /**
   * Sends an event to all other clients and tabs that have the document open. Resolves to `true` once the server has
   * relayed it, or `false` if there is no connection or no response. Events are never resent. Rejects with
   * `CLIENT_ARGUMENT` (larger than `presenceBytesMax`), `CLIENT_CLOSED`, or `CLIENT_REFUSED`, whose `cause` has the
   * `code` (`permission_denied`, `rate_limited`, `payload_too_large`, `unsupported_version`) and `retryAfterMs`.
   */
  send<T extends E | Untyped<E>>(data: T & Sendable<T>): Promise<boolean>
  /** Calls `listener` for each event from another sender. Returns a function that unsubscribes. */
  subscribe(listener: (event: ReceivedEvent<E>) => void): () => void
}

/** Lets untyped channels accept interface types, which are not assignable to `JsonValue`. */
type Untyped<E> = JsonValue extends E ? object : never

/** Any open document, whatever its schema. */
type EventDocument = Pick<LiveDoc, 'status' | 'onStatus'>

/** An event counts as lost after this time. */
const RESPONSE_MS = 10_000
/** Maximum number of events awaiting a response. Keeps the server from closing the connection due to flooding. */
const WAITING_MAX = 1_000

const channels = new WeakMap<Document, DocumentEvents>()

/** Returns a document's event channel. Repeated calls return the same object. Throws `CLIENT_ARGUMENT`. */
export function documentEvents<E = JsonValue>(doc: EventDocument): DocumentEvents<E> {
  const document = partsOfDocument(doc)
  const channel = channels.get(document) ?? facadeOf(new EventChannel(doc, document), ['send', 'subscribe'])
  channels.set(document, channel)
  return channel as DocumentEvents<E>
}

class EventChannel implements DocumentEvents {
  readonly #document: Document
  readonly #listeners = new Listeners<[ReceivedEvent]>()
  /** Callbacks that settle the pending `send` promises, keyed by event id. */
  readonly #waiting = new Map<string, (outcome: boolean | ClientError) => void>()
  /** Prefix of this tab's event ids. The server responds by sending an event back. */
  readonly #prefix: string
  #count = 0

  constructor(doc: EventDocument, document: Document) {
    this.#document = document
    this.#prefix = `${document.context.drawActorId().slice(-12)}/`
    document.parts.push({ onEvent: (frame) => this.#take(frame), close: () => this.#giveUp() })
    doc.onStatus(() => document.replica.isLive || this.#giveUp())
  }

  subscribe(listener: (event: ReceivedEvent) => void): () => void {
    return this.#listeners.add(listener)
  }

  async send(data: unknown): Promise<boolean> {
    const { context, replica, isClosed } = this.#document
    if (isClosed) refuse('CLIENT_CLOSED', 'the document was closed')
    const payload = encodeEvent(data, context.limits.presenceBytesMax)
    if (!replica.isLive) return false
    if (this.#waiting.size >= WAITING_MAX) {
      throw refusal('rate_limited', `${WAITING_MAX} events are waiting for the server: send fewer`)
    }
    this.#count += 1
    const id = this.#prefix + this.#count
    const response = this.#responseTo(id)
    replica.broadcast?.(id, payload)
    return response
  }

  #responseTo(id: string): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const settle = (outcome: boolean | ClientError): void => {
        cancel()
        this.#waiting.delete(id)
        if (outcome instanceof ClientError) reject(outcome)
        else resolve(outcome)
      }
      const cancel = this.#document.context.host.setTimer(RESPONSE_MS, () => settle(false))
      this.#waiting.set(id, settle)
    })
  }

  #giveUp(): void {
    for (const settle of this.#waiting.values()) settle(false)
  }

  #take(frame: EventFrame): void {
    const settle = this.#waiting.get(frame.id)
    if (frame.kind === 'dropped') {
      // `unavailable` means the subscription ended while the event was in flight. Treat it as a lost connection.
      settle?.(frame.code !== 'unavailable' && refusal(frame.code, frame.message, frame.retryAfterMs))
    } else if (frame.id.startsWith(this.#prefix)) settle?.(true)
    else if (!this.#document.isClosed) this.#deliver(frame)
  }

  #deliver({ payload, who, node, session }: SentEvent): void {
    const data = decodeEvent(payload)
    if (data !== undefined) this.#listeners.emit({ data, who: who || undefined, node, session })
  }
}

function refusal(code: string, message: string, retryAfterMs = 0): ClientError {
  return new ClientError('CLIENT_REFUSED', `${code}: ${message}`, { cause: { code, message, retryAfterMs } })
}

function encodeEvent(data: unknown, bytesMax: number): Uint8Array {
  const json = JSON.stringify(data) ?? refuse('CLIENT_ARGUMENT', `an event must be a JSON value, got ${typeof data}`)
  const bytes = encodeUtf8(json)
  if (bytes.length > bytesMax) refuse('CLIENT_ARGUMENT', `event size ${bytes.length} exceeds ${bytesMax} bytes`)
  return bytes
}

function decodeEvent(payload: Uint8Array): JsonValue | undefined {
  try {
    return JSON.parse(decodeUtf8(payload)) as JsonValue
  } catch {
    // The protocol allows arbitrary bytes. Ignore payloads that are not JSON.
    return undefined
  }
}
