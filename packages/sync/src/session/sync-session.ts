/**
 * The client's side of live sync: many documents over one connection, which may come and go. It does no I/O: the transport calls
 * `connected`, `receive` and `disconnected`, and reads from `retryInMs` when to try again.
 */
import { encodeUtf8 } from '@joinery/core'
import { type BackoffRange, backoffMs, equalJitter } from '../backoff.ts'
import type { Packer } from './compression.ts'
import type { EventFrame } from './event-frames.ts'
import { decodeAnyServerFrame, encodeFrame } from './frame-codec.ts'
import {
  type Access,
  type Ack,
  type Authors,
  type Changes,
  type Chunk,
  type Closed,
  type Frame,
  features,
  type Goodbye,
  type Hello,
  type LaterServerFrame,
  type Listed,
  type Peers,
  protocolVersions,
  type Refused,
  type ServerFrame,
  type Subscribed,
  type Synced,
  type Update,
  type Welcome,
} from './frames.ts'
import { credentialBytesMax, frameOverheadBytes, longCredentialBytesMax, textBytesMax, welcomeMsMax } from './limits.ts'
import type { Link, Scheduler } from './link.ts'
import { LinkWatch } from './link-watch.ts'
import { type RefusalCode, SessionRefusal } from './refusal.ts'
import type { DocumentSession, Followed } from './remote-types.ts'

export interface SyncSessionOptions {
  readonly tenant: string
  readonly node: string
  /** A function is asked for each connection. */
  readonly credential?: string | (() => string)
  readonly agent: string
  readonly scheduler: Scheduler
  /** From 0 up to 1, so that clients do not come back all at once. */
  readonly random: () => number
  /** Where it is there, payloads travel deflated: documents are a fraction of their size. */
  readonly packer?: Packer
  readonly retry?: { readonly minMs: number; readonly maxMs: number }
  /** The connection is there, has gone, or is refused. */
  readonly onStatus?: () => void
  /**
   * The only person whom the session is for. A welcome for somebody else ends it like a rejected credential.
   * A function is called with the person whom a welcome names, before any document is subscribed to. If it returns a
   * promise, which must not reject, the session waits for that and calls it again.
   */
  readonly subject?: string | ((named: string) => string | Promise<void> | undefined) | undefined
  /** Told which documents the client may open, after it has sent `list`. */
  readonly onListed?: (listed: Listed) => void
  /** Told of frames that should not be, before the connection is ended. */
  readonly onFault?: (error: unknown) => void
}

const RETRY: BackoffRange = { minMs: 250, maxMs: 30_000 }

interface UploadUnderWay {
  readonly batch: Omit<Changes, 'kind' | 'payload'>
  readonly payload: Uint8Array
  offset: number
}

/** Requests to subscribe that were put off come again over this time. */
const SUBSCRIBE_SPREAD_MS = 1_000

/** A document that the store could not be read for is asked for again after this time at the earliest. */
const REOPEN_MS = 1_000

/** How long a connection that is full is left alone. */
const PART_WAIT_MS = 10

type ForDocument = Update | Chunk | Synced | Ack | Peers | Access | Authors | Closed | EventFrame

export class SyncSession implements DocumentSession {
  readonly #options: SyncSessionOptions
  readonly #documents = new Set<Followed>()
  readonly #byHandle = new Map<number, Followed>()
  readonly #requests = new Map<number, Followed>()
  readonly #packer: Packer | undefined
  #link: Link | undefined
  /** The newest version of the protocol that is offered. */
  #newest: number = protocolVersions.events
  #welcome: Welcome | undefined
  #goodbye: Goodbye | undefined
  #failures = 0
  #uploads: UploadUnderWay[] = []
  #requestNumber = 0
  /** Documents that wait until the server has answered a request for the same one, made before it was let go of. */
  readonly #behind = new Set<Followed>()
  /** How often in a row requests for documents were put off. */
  readonly #putOff = new WeakMap<Followed, number>()
  #watch: LinkWatch | undefined

  constructor(options: SyncSessionOptions) {
    this.#options = options
    this.#packer = options.packer
  }

  get online(): boolean {
    return this.#welcome !== undefined
  }

  /** The longest credential that the present connection takes or, without one, the newest protocol. */
  get credentialBytesMax(): number {
    const version = this.#welcome?.version ?? this.#newest
    return version < protocolVersions.longCredentials ? credentialBytesMax : longCredentialBytesMax
  }

  /** Why the server ended the last connection. */
  get goodbye(): Goodbye | undefined {
    return this.#goodbye
  }

  /** What the server said of itself over the present connection. */
  get welcome(): Welcome | undefined {
    return this.#welcome
  }

  get storeId(): string {
    return this.#welcome?.storeId ?? ''
  }

  /** Present where the server takes deflated payloads. */
  get packer(): Packer | undefined {
    return (this.#welcome?.version ?? 0) >= protocolVersions.deflating ? this.#packer : undefined
  }

  /** Whether the server takes short bundles. */
  get shortens(): boolean {
    return (this.#welcome?.version ?? 0) >= protocolVersions.shortening
  }

  get frameBytesMax(): number {
    return this.#welcome?.frameBytesMax ?? 0
  }

  /** Milliseconds until the next attempt to connect makes sense; undefined when it makes none. */
  get retryInMs(): number | undefined {
    const { random, retry = RETRY } = this.#options
    if (this.#goodbye !== undefined) {
      if (FINAL.has(this.#goodbye.code)) return undefined
      if (this.#goodbye.windowMs > 0) return this.#goodbye.retryAfterMs + random() * this.#goodbye.windowMs
    }
    const waitMs = equalJitter(backoffMs(this.#failures, retry), (bound) => random() * bound)
    return Math.max(this.#goodbye?.retryAfterMs ?? 0, waitMs)
  }

  /** Whether edits wait for a client that the server has asked to come back within a window. Its first attempt should not wait for all of its time. */
  get isAwaited(): boolean {
    const isFirst = this.#failures === 1 && this.#goodbye !== undefined && this.#goodbye.windowMs > 0
    return isFirst && [...this.#documents].some(({ hasUnsent }) => hasUnsent)
  }

  /** Follows a document from now on, over this connection and those to come. */
  add(document: Followed): void {
    this.#documents.add(document)
    if (this.online) this.#subscribe(document)
  }

  unfollow(document: Followed): void {
    this.#documents.delete(document)
    this.#leave(document)
  }

  #leave(document: Followed): void {
    this.#voidUploads(document.handle)
    if (document.handle > 0 && this.#byHandle.delete(document.handle)) {
      this.send({ kind: 'unsubscribe', handle: document.handle })
    }
    document.suspend()
  }

  /** Parts of a batch that come after this would belong to nothing. */
  #voidUploads(handle: number): void {
    this.#uploads = this.#uploads.filter(({ batch }) => batch.handle !== handle)
  }

  /** Tries again what the server refused of a document. */
  retry(document: Followed): void {
    const subscribed = document.retry()
    if (!subscribed && this.online && document.handle === 0) this.#subscribe(document)
  }

  /** A connection is there. */
  connected(link: Link): void {
    const { tenant, node, credential = '', agent, scheduler } = this.#options
    this.#link = link
    this.#goodbye = undefined
    const key = typeof credential === 'string' ? credential : credential()
    const keyBytes = encodeUtf8(key).length
    // An older server then refuses the version, which explains more than a malformed frame.
    const oldest = keyBytes > credentialBytesMax ? protocolVersions.longCredentials : protocolVersions.oldest
    const versions = [oldest, this.#newest] as const
    const hello: Hello = { kind: 'hello', versions, features: features.none, tenant, node, credential: key, agent }
    const isLong = keyBytes > textBytesMax
    // Before it is greeted: a connection that tabs share may answer at once.
    const ping = (): void => this.send({ kind: 'ping', nonce: 0 })
    this.#watch = new LinkWatch({ link, scheduler, ping }, welcomeMsMax)
    this.send(isLong ? { ...hello, features: features.auth, credential: '' } : hello)
    if (isLong) this.send({ kind: 'auth', credential: key })
  }

  /** Finds out whether the connection still leads anywhere, and drops it where it does not. */
  probe(): void {
    if (this.online) this.#watch?.probe()
  }

  /** The connection has gone, or could not be made. */
  disconnected(): void {
    this.#link = undefined
    this.#welcome = undefined
    this.#failures += 1
    this.#watch?.stop()
    this.#byHandle.clear()
    this.#requests.clear()
    this.#behind.clear()
    this.#uploads = []
    for (const document of this.#documents) document.suspend()
    this.#options.onStatus?.()
  }

  receive(bytes: Uint8Array): void {
    if (this.#link === undefined) return
    this.#watch?.heard()
    try {
      this.#take(decodeAnyServerFrame(bytes), bytes.length)
    } catch (error) {
      this.#options.onFault?.(error)
      this.#link?.close(1002)
    }
  }

  #take(frame: ServerFrame | LaterServerFrame | EventFrame, size: number): void {
    switch (frame.kind) {
      case 'welcome':
        this.#greeted(frame)
        break
      case 'goodbye':
        this.#goodbye = frame
        break
      case 'ping':
        this.send({ kind: 'pong', nonce: frame.nonce })
        break
      case 'pong':
        break
      case 'listed':
        this.#options.onListed?.(frame)
        break
      case 'subscribed':
        this.#subscribed(frame)
        break
      case 'refused':
        if (frame.batch === 0) this.#subscriptionRefused(frame)
        else {
          this.#voidUploads(frame.handle)
          this.#byHandle.get(frame.handle)?.refused(frame)
        }
        break
      default:
        this.#takeFor(this.#byHandle.get(frame.handle), frame, size)
    }
  }

  #subscribed(frame: Subscribed): void {
    const document = this.#requests.get(frame.request)
    this.#requests.delete(frame.request)
    if (document === undefined || !this.#documents.has(document)) {
      this.send({ kind: 'unsubscribe', handle: frame.handle })
      if (document !== undefined) this.#subscribeBehind(document)
      return
    }
    if (!document.begin(this, frame)) {
      this.send({ kind: 'unsubscribe', handle: frame.handle })
      this.#subscribe(document)
      return
    }
    this.#byHandle.set(frame.handle, document)
    if (!document.followable) this.#leave(document)
  }

  #subscriptionRefused({ handle: request, code, message, retryAfterMs }: Refused): void {
    const document = this.#requests.get(request)
    this.#requests.delete(request)
    if (document === undefined) return
    this.#subscribeBehind(document)
    if (retryAfterMs === 0) document.fail(code as RefusalCode, message)
    else this.#subscribeLater(document, retryAfterMs)
  }

  /** Spread, because what was refused now was mostly refused to many, and after twice as long each time. */
  #subscribeLater(document: Followed, afterMs: number): void {
    const link = this.#link
    const { random, retry = RETRY } = this.#options
    const times = this.#putOff.get(document) ?? 0
    this.#putOff.set(document, times + 1)
    const waitMs = backoffMs(times, { minMs: afterMs, maxMs: Math.max(afterMs, retry.maxMs) })
    this.after(waitMs + random() * SUBSCRIBE_SPREAD_MS, () => {
      if (this.#link === link && this.#documents.has(document)) this.#subscribe(document)
    })
  }

  /** What is for a document that is not followed any more was on its way already. */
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
      case 'access':
        document.permitted(frame)
        break
      case 'authors':
        document.named(frame.authors)
        break
      case 'closed':
        this.#byHandle.delete(frame.handle)
        this.#voidUploads(frame.handle)
        document.suspend()
        if (frame.code === 'unavailable') this.#subscribeLater(document, REOPEN_MS)
        else document.fail(frame.code as RefusalCode, frame.message)
        break
    }
    if (!document.followable && document.handle > 0) this.#leave(document)
  }

  #greeted(welcome: Welcome): void {
    if (this.#welcome !== undefined) throw new SessionRefusal('malformed', 'welcome comes once')
    if (welcome.version > this.#newest)
      throw new SessionRefusal('unsupported_version', 'a version that was not offered')
    if (welcome.version === protocolVersions.deflating && this.#packer === undefined) {
      // In that version whoever speaks it has to inflate. The next connection offers less.
      this.#newest = protocolVersions.oldest
      this.#link?.drop()
      return
    }
    const asked = this.#options.subject
    const subject =
      typeof asked !== 'function' ? asked : welcome.subject === undefined ? undefined : asked(welcome.subject)
    if (typeof subject === 'object') {
      const link = this.#link
      void subject.then(() => this.#link === link && !this.online && this.#greeted(welcome))
      return
    }
    if (subject !== undefined && welcome.subject && welcome.subject !== subject) {
      const message = `${welcome.subject} is signed in, but this client is for ${subject}`
      this.#goodbye = { kind: 'goodbye', code: 'unauthenticated', message, retryAfterMs: 0, windowMs: 0 }
      this.#link?.drop()
      return
    }
    this.#welcome = welcome
    this.#failures = 0
    this.#watch?.begin(welcome.heartbeatMs)
    for (const document of this.#documents) if (document.followable) this.#subscribe(document)
    this.#options.onStatus?.()
  }

  /** A request for a document was answered that nobody waits for any more. */
  #subscribeBehind({ options }: Followed): void {
    for (const document of this.#behind) {
      if (document.options.id !== options.id) continue
      this.#behind.delete(document)
      if (this.#documents.has(document)) this.#subscribe(document)
    }
  }

  #subscribe(document: Followed): void {
    const { id } = document.options
    for (const asked of this.#requests.values()) {
      if (asked.options.id !== id) continue
      // The server serves a document once per connection.
      this.#behind.add(document)
      return
    }
    this.#requestNumber += 1
    this.#requests.set(this.#requestNumber, document)
    const version = this.#welcome?.version ?? 0
    const request = document.request(this.#requestNumber, this.storeId, version)
    const isAsked = version >= protocolVersions.recovering
    this.send({
      ...request,
      ...(isAsked && { deflates: this.#packer !== undefined }),
      ...(this.shortens && { shortens: true }),
    })
  }

  send(frame: Frame): void {
    const bytes = encodeFrame(frame)
    this.#watch?.sent(bytes.length)
    this.#link?.send(bytes)
  }

  upload(batch: Omit<Changes, 'kind' | 'payload'>, payload: Uint8Array): void {
    this.#uploads.push({ batch, payload, offset: 0 })
    if (this.#uploads.length === 1) this.#sendParts()
  }

  /** Sends parts while the connection takes them, so that a large batch neither fills memory nor holds up the rest. */
  #sendParts(): void {
    const [first] = this.#uploads
    const link = this.#link
    if (first === undefined || link === undefined) return
    if (link.waitingBytes <= this.frameBytesMax) {
      const { batch, payload, offset } = first
      const part = payload.subarray(offset, offset + this.frameBytesMax - frameOverheadBytes)
      this.send({ kind: 'upload', ...batch, total: payload.length, offset, payload: part })
      first.offset += part.length
      if (first.offset === payload.length) this.#uploads.shift()
      this.soon(() => this.#sendParts())
    } else this.after(PART_WAIT_MS, () => this.#sendParts())
  }

  nowMs(): number {
    return this.#options.scheduler.nowMs()
  }

  soon(task: () => void): void {
    this.#options.scheduler.soon(task)
  }

  after(ms: number, task: () => void): () => void {
    return this.#options.scheduler.after(ms, task)
  }
}

/** Trying again does not help. */
const FINAL: ReadonlySet<string> = new Set<RefusalCode>(['unauthenticated', 'permission_denied', 'unsupported_version'])
