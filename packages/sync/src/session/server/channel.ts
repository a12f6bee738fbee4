/**
 * Server-side state of one document on one connection: the version sent, the flow-control window and the next frame. It
 * holds at most one payload, so memory stays bounded even if the client stops reading.
 */
import { encodeBundle } from '@joinery/core'
import type { Packer } from '../wire/compression.ts'
import { encodeFrame } from '../wire/frame-codec.ts'
import type { From, Subscribe } from '../wire/frames.ts'
import { frameOverheadBytes, ownEditsBytesMax, type SessionLimits } from '../wire/limits.ts'
import type { RefusalCode } from '../wire/refusal.ts'
import { encodingsOf, type FeedUpdate, type Follower } from './feed.ts'
import type { CatchUp, HostedDocument } from './ports.ts'
import { type ShortUpdates, shortUpdatesOf } from './short-updates.ts'

/** The session interface that a channel depends on. */
export interface ChannelOwner {
  /** Identifies the server's store. */
  readonly storeId: string
  /** The limits in effect for sync connections. */
  readonly limits: SessionLimits
  /** Present if the client accepts deflated payloads. */
  readonly packer: Packer
  /** Called when the channel has a frame to send. */
  ready(channel: Channel): void
  /** Reports the size of a catch-up payload that was built for the subscriber. */
  prepared(bytes: number): void
  /** Called when the channel cannot continue because of an error. */
  failed(channel: Channel, error: unknown): void
  /** Called when the channel's document is no longer available. */
  ended(channel: Channel, code: RefusalCode, message: string): void
}

interface Transfer extends CatchUp {
  offset: number
}

/**
 * Where the next payload comes from. `stopped` follows any phase, and is final.
 *
 *     following -> preparing -> transferring -> following
 *
 * `preparing` awaits a catch-up. A large update needs none before its transfer, and an empty catch-up has no transfer.
 */
type ChannelState =
  | { readonly phase: 'following' | 'preparing' | 'stopped' }
  | { readonly phase: 'transferring'; readonly transfer: Transfer }

/**
 * The server's state of one document on one connection: the version sent and the flow-control window. It holds at most
 * one payload, so memory stays bounded even if the client stops reading.
 */
export class Channel implements Follower {
  /** The document, which all of its subscribers share. */
  readonly document: HostedDocument
  /** The frame with which the client subscribed. */
  readonly request: Subscribe
  readonly #owner: ChannelOwner
  readonly #unfollow: () => void
  /** The log version up to which the client has been sent changes. */
  #version = -1
  /** Total size of the client's own updates that were skipped since the client was last sent a log position. */
  #skippedBytes = 0
  readonly #shorts: ShortUpdates
  /** All updates after this log version, except the client's own, have been sent delta-encoded. */
  #shortSince = 0
  #state: ChannelState = { phase: 'following' }
  /** The version at which the client is sent `synced`: the document's at subscription time. Undefined afterwards. */
  #syncedAt: number | undefined = 0
  /** Number of author names already sent to the client. */
  #named = 0
  /** Flow-control window: the maximum number of bytes in flight. */
  readonly window: number
  #sentBytes = 0
  #takenBytes = 0
  /** Set when a batch is refused. Later batches are ignored until one arrives with the `restart` flag. */
  broken = false
  /** Whether the client may upload changes that the server has lost. True from the loss notice until the upload. */
  mayRecover = false
  /** Number of times the client has restarted sending. Each restart abandons all earlier batches. */
  restarts = 0
  /** Whether the channel is in its connection's queue for sending. @internal */
  isReady = false

  constructor(document: HostedDocument, request: Subscribe, owner: ChannelOwner) {
    this.document = document
    this.request = request
    this.#shorts = shortUpdatesOf(document.feed)
    this.#owner = owner
    this.window = Math.min(Math.max(request.window, owner.limits.frameBytesMax), owner.limits.windowBytesMax)
    this.#unfollow = document.feed.follow(this)
  }

  /** The number by which frames refer to the document. */
  get handle(): number {
    return this.document.handle
  }

  get needsAfter(): number {
    return this.#version
  }

  /** Whether the client follows the feed, and has room in its window. */
  get isCaughtUp(): boolean {
    return this.#syncedAt === undefined && this.#state.phase === 'following' && this.#hasRoom
  }

  get #hasRoom(): boolean {
    return this.#sentBytes - this.#takenBytes < this.window
  }

  /** Makes every transition, and releases the payload of a transfer that ends. */
  #enter(state: ChannelState): void {
    const before = this.#state
    if (before.phase === 'stopped') return
    this.#state = state
    if (before.phase === 'transferring') before.transfer.release?.()
  }

  /** Whether an update with this source came from this channel's client. */
  isSource(source: object | undefined): boolean {
    return source === this
  }

  /** Starts sending what the client lacks, from the position in its request. */
  start(): void {
    if (this.document.incarnation === '') {
      this.#reach(this.document.feed.version)
      this.wake()
      return
    }
    this.#syncedAt = this.document.feed.version
    this.#catchUp(this.request.from, this.request.resume?.transfer)
  }

  /** Stops following the feed, and releases the document. */
  stop(): void {
    this.#enter({ phase: 'stopped' })
    this.#unfollow()
    this.document.release()
  }

  wake(): void {
    this.#owner.ready(this)
  }

  ended(code: RefusalCode, message: string): void {
    this.#owner.ended(this, code, message)
  }

  /** The log version up to which the client has every change, including its own. */
  get reached(): number {
    if (this.#state.phase === 'following') {
      for (let own = this.#ownUpdate(); own !== undefined; own = this.#ownUpdate()) this.#skip(own)
    }
    return Math.max(0, this.#version)
  }

  #skip(own: FeedUpdate): void {
    this.#version = own.to
    this.#skippedBytes += own.payload.length
  }

  /** Returns the next update if it consists only of this client's changes. */
  #ownUpdate(): FeedUpdate | undefined {
    const update = this.document.feed.after(this.#version)
    return update !== undefined && this.isSource(update.source) ? update : undefined
  }

  /** Handles a credit frame. `bytes` is the total that the client has consumed so far. */
  credit(bytes: number): void {
    if (bytes <= this.#takenBytes || bytes > this.#sentBytes) return
    this.#takenBytes = bytes
    this.wake()
  }

  #catchUp(from: From, resume?: string): void {
    if (this.#state.phase !== 'following') return
    this.#enter({ phase: 'preparing' })
    this.document.catchUp(from, plainName(resume)).then(
      (plain) => this.#prepared(plain, resume),
      (error: unknown) => this.#owner.failed(this, error),
    )
  }

  #prepared(plain: CatchUp, resume: string | undefined): void {
    this.#owner.prepared(plain.payload.length)
    if (this.#state.phase === 'stopped') {
      plain.release?.()
      return
    }
    const catchUp = this.#packed(plain)
    // Resume only if the transfer name matches, which guarantees identical bytes.
    const isSame = catchUp.transfer !== '' && resume === catchUp.transfer
    const offset = isSame ? (this.request.resume?.offset ?? 0) : 0
    if (offset < catchUp.payload.length) this.#enter({ phase: 'transferring', transfer: { offset, ...catchUp } })
    else {
      this.#reach(catchUp.version)
      plain.release?.()
    }
    this.wake()
  }

  /** Deflates a payload if possible. A deflated transfer gets a different name, because its bytes differ. */
  #packed<T extends { readonly payload: Uint8Array; readonly transfer: string }>(plain: T): T {
    const payload = this.request.deflates ? this.#owner.packer.pack(plain.payload) : plain.payload
    if (payload === plain.payload) return plain
    return { ...plain, payload, transfer: plain.transfer === '' ? '' : plain.transfer + PACKED }
  }

  /** Returns the next frame to send, or undefined if none is ready or the flow-control window is full. */
  next(): Uint8Array | undefined {
    const state = this.#state
    if (state.phase === 'preparing' || state.phase === 'stopped' || !this.#hasRoom) return undefined
    const names = this.#nextNames()
    if (names !== undefined) return names
    if (state.phase === 'transferring') return this.#counted(this.#nextOf(state.transfer))
    if (this.#syncedAt !== undefined && this.#version >= this.#syncedAt) {
      this.#syncedAt = undefined
      return encodeFrame({ kind: 'synced', handle: this.handle, version: this.#version })
    }
    return this.#nextUpdate()
  }

  /** Returns a frame of unsent author names. Names are sent first, so each change can be shown with its author. */
  #nextNames(): Uint8Array | undefined {
    const { authors } = this.document
    if (authors === undefined || authors.count === this.#named) return undefined
    const { names, count } = authors.after(this.#named)
    this.#named = count
    return encodeFrame({ kind: 'authors', handle: this.handle, authors: names })
  }

  #nextUpdate(): Uint8Array | undefined {
    const { feed, incarnation } = this.document
    while (this.#version < feed.version) {
      const update = feed.after(this.#version)
      if (update === undefined) {
        const { storeId } = this.#owner
        this.#catchUp({ by: 'position', storeId, incarnation, version: this.#version })
        return undefined
      }
      if (this.isSource(update.source)) {
        this.#skip(update)
        continue
      }
      this.#version = update.to
      this.#skippedBytes = 0
      const short = this.#shortOf(update)
      if (short !== undefined) return this.#counted(frameOf(update, short, this.handle))
      this.#shortSince = update.to
      const name = `${incarnation}/${update.from}-${update.to}`
      const { payload, transfer } = this.#packed({ payload: update.payload, transfer: name })
      if (payload.length <= this.#chunkBytes) return this.#counted(frameOf(update, payload, this.handle))
      const large = { payload, version: update.to, transfer, offset: 0 }
      this.#enter({ phase: 'transferring', transfer: large })
      return this.#counted(this.#nextOf(large))
    }
    return this.#nextPosition()
  }

  /** Returns an empty update, if one is due, to move the client's position past its own edits. */
  #nextPosition(): Uint8Array | undefined {
    if (this.#skippedBytes < ownEditsBytesMax) return undefined
    this.#skippedBytes = 0
    const { handle } = this
    return this.#counted(encodeFrame({ kind: 'update', handle, version: this.#version, payload: encodeBundle([]) }))
  }

  /** Delta-encodes an update. Returns undefined unless the client has asked for that and it fits in a frame. */
  #shortOf(update: FeedUpdate): Uint8Array | undefined {
    const { shortens, actor } = this.request
    if (!shortens) return undefined
    const { payload } = this.#packed({
      payload: this.#shorts.of(update, this.#shortSince, actor),
      transfer: '',
    })
    return payload.length <= this.#chunkBytes ? payload : undefined
  }

  /** Follows the feed from `version`. */
  #reach(version: number): void {
    this.#enter({ phase: 'following' })
    this.#version = version
    this.#shortSince = version
    this.#skippedBytes = 0
  }

  get #chunkBytes(): number {
    return this.#owner.limits.frameBytesMax - frameOverheadBytes
  }

  #nextOf(transfer: Transfer): Uint8Array {
    const { handle } = this
    const { payload, version, offset } = transfer
    const total = payload.length
    const to = Math.min(total, offset + this.#chunkBytes)
    const part = payload.subarray(offset, to)
    transfer.offset = to
    if (to === total) this.#reach(version)
    if (part.length === total) return encodeFrame({ kind: 'update', handle, version, payload })
    return encodeFrame({ kind: 'chunk', handle, version, transfer: transfer.transfer, total, offset, payload: part })
  }

  #counted(frame: Uint8Array): Uint8Array {
    this.#sentBytes += frame.length
    return frame
  }
}

/** Suffix appended to the name of a deflated transfer. */
const PACKED = '~deflated'

function plainName(transfer: string | undefined): string | undefined {
  return transfer?.endsWith(PACKED) ? transfer.slice(0, -PACKED.length) : transfer
}

function frameOf(update: FeedUpdate, payload: Uint8Array, handle: number): Uint8Array {
  const { frames } = encodingsOf(update)
  const known = frames.get(payload)
  if (known !== undefined) return known
  const frame = encodeFrame({ kind: 'update', handle, version: update.to, payload })
  frames.set(payload, frame)
  return frame
}
