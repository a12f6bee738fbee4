/** The documents of a session: subscribes them on its current connection, and passes each its frames. */
import { type BackoffRange, backoffMs } from '../../backoff.ts'
import type { EventFrame } from '../wire/event-frames.ts'
import type { ExtensionFrame } from '../wire/extension-frames.ts'
import type { Access, Ack, Authors, Chunk, Closed, Peers, Refused, Subscribed, Synced, Update } from '../wire/frames.ts'
import type { Link } from '../wire/link.ts'
import type { RefusalCode } from '../wire/refusal.ts'
import type { DocumentSession, Followed } from './remote-types.ts'
import type { SyncSessionOptions } from './session-options.ts'
import { Uploads } from './uploads.ts'

export const RETRY: BackoffRange = { minMs: 250, maxMs: 30_000 }

/** Maximum random delay added when retrying a subscribe request. */
const SUBSCRIBE_SPREAD_MS = 1_000

/** Minimum delay before resubscribing to a document that was closed as `unavailable`. */
const REOPEN_MS = 1_000

type ForDocument = Update | Chunk | Synced | Ack | Peers | Access | Authors | Closed | EventFrame | ExtensionFrame

export class SubscriptionTable {
  readonly documents: Set<Followed> = new Set()
  declare readonly uploads: Uploads
  readonly #session: DocumentSession
  readonly #options: SyncSessionOptions
  readonly #byHandle = new Map<number, Followed>()
  readonly #requests = new Map<number, Followed>()
  #requestNumber = 0
  /** Documents waiting for the response to an earlier, abandoned subscribe request with the same id. */
  readonly #behind = new Set<Followed>()
  /** Number of consecutive subscribe retries per document, for backoff. */
  readonly #putOff = new WeakMap<Followed, number>()

  constructor(session: DocumentSession, options: SyncSessionOptions, link: () => Link | undefined) {
    this.#session = session
    this.#options = options
    this.uploads = new Uploads(session, link)
  }

  subscribe(document: Followed): void {
    const { id } = document.options
    for (const asked of this.#requests.values()) {
      if (asked.options.id !== id) continue
      // The server allows only one subscription per document and connection.
      this.#behind.add(document)
      return
    }
    this.#requestNumber += 1
    this.#requests.set(this.#requestNumber, document)
    this.#session.send({
      ...document.request(this.#requestNumber, this.#session.storeId),
      deflates: this.#options.packer !== undefined,
      shortens: document.shortens ?? true,
    })
  }

  leave(document: Followed): void {
    this.uploads.cancel(document.handle)
    if (document.handle > 0 && this.#byHandle.delete(document.handle)) {
      this.#session.send({ kind: 'unsubscribe', handle: document.handle })
    }
    document.suspend()
  }

  /** Forgets the connection's subscriptions and requests. With `isWaking`, the documents stay live. */
  suspend(isWaking?: boolean): void {
    this.#byHandle.clear()
    for (const document of this.documents) document.suspend(isWaking)
    this.#requests.clear()
    this.#behind.clear()
    this.uploads.clear()
  }

  take(frame: Subscribed | Refused | ForDocument, size: number): void {
    if (frame.kind === 'subscribed') this.#subscribed(frame)
    else if (frame.kind !== 'refused') this.#takeFor(this.#byHandle.get(frame.handle), frame, size)
    else if (frame.batch === 0) this.#subscriptionRefused(frame)
    else {
      this.uploads.cancel(frame.handle)
      this.#byHandle.get(frame.handle)?.refused(frame)
    }
  }

  #subscribed(frame: Subscribed): void {
    const document = this.#requests.get(frame.request)
    this.#requests.delete(frame.request)
    if (document === undefined || !this.documents.has(document)) {
      this.#session.send({ kind: 'unsubscribe', handle: frame.handle })
      if (document !== undefined) this.#subscribeBehind(document)
      return
    }
    if (!document.begin(this.#session, frame)) {
      this.#session.send({ kind: 'unsubscribe', handle: frame.handle })
      this.subscribe(document)
      return
    }
    this.#byHandle.set(frame.handle, document)
    if (!document.followable) this.leave(document)
  }

  #subscriptionRefused({ handle: request, code, message, retryAfterMs }: Refused): void {
    const document = this.#requests.get(request)
    this.#requests.delete(request)
    if (document === undefined) return
    this.#subscribeBehind(document)
    // A document that was waking still counts as live.
    if (document.handle === 0) document.suspend()
    if (retryAfterMs === 0) document.fail(code as RefusalCode, message)
    else this.#subscribeLater(document, retryAfterMs)
  }

  /** Resubscribes with exponential backoff and jitter, since many clients were probably refused at once. */
  #subscribeLater(document: Followed, afterMs: number): void {
    const welcome = this.#session.welcome
    const { random, retry = RETRY } = this.#options
    const times = this.#putOff.get(document) ?? 0
    this.#putOff.set(document, times + 1)
    const waitMs = backoffMs(times, { minMs: afterMs, maxMs: Math.max(afterMs, retry.maxMs) })
    this.#session.after(waitMs + random() * SUBSCRIBE_SPREAD_MS, () => {
      if (this.#session.welcome === welcome && this.documents.has(document)) this.subscribe(document)
    })
  }

  /** Dispatches a frame to its document. Ignores frames that arrive after the subscription has ended. */
  #takeFor(document: Followed | undefined, frame: ForDocument, size: number): void {
    if (document === undefined) return
    switch (frame.kind) {
      case 'update':
        document.update(frame)
        document.taken(size)
        break
      case 'chunk':
        document.chunk(frame)
        document.taken(size)
        break
      case 'synced':
        this.#putOff.delete(document)
        document.synced(frame.version)
        break
      case 'ack':
        if (frame.level === 'stored') document.acknowledged(frame.batch)
        break
      case 'peers':
        document.peers(frame.peers)
        break
      case 'event':
      case 'dropped':
        document.event?.(frame)
        break
      case 'extension':
        document.extension?.(frame)
        break
      case 'access':
        document.permitted(frame)
        break
      case 'authors':
        document.named(frame.authors)
        break
      case 'closed':
        this.#byHandle.delete(frame.handle)
        this.uploads.cancel(frame.handle)
        document.suspend()
        if (frame.code === 'unavailable') this.#subscribeLater(document, REOPEN_MS)
        else document.fail(frame.code as RefusalCode, frame.message)
        break
    }
    if (!document.followable && document.handle > 0) this.leave(document)
  }

  /** Subscribes the documents that were waiting for an earlier request with the same id to finish. */
  #subscribeBehind({ options }: Followed): void {
    for (const document of this.#behind) {
      if (document.options.id !== options.id) continue
      this.#behind.delete(document)
      if (this.documents.has(document)) this.subscribe(document)
    }
  }
}
