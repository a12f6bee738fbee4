/**
 * One document on one connection, seen from the server: what was sent, what the client may still be sent, and what comes next.
 * It holds a version and at most one payload that is under way, so a client that does not read costs nothing that grows.
 */
import { encodeBundle } from '@joinery/core'
import type { Packer } from './compression.ts'
import type { FeedUpdate, Follower } from './feed.ts'
import { encodeFrame } from './frame-codec.ts'
import type { From, Subscribe } from './frames.ts'
import { frameOverheadBytes, ownEditsBytesMax, type SessionLimits } from './limits.ts'
import type { CatchUp, HostedDocument } from './ports.ts'
import type { RefusalCode } from './refusal.ts'
import { type ShortUpdates, shortUpdatesOf } from './short-updates.ts'

/** What a channel asks of its session. */
export interface ChannelOwner {
  readonly storeId: string
  readonly limits: SessionLimits
  /** Present where the client takes deflated payloads. */
  readonly packer: Packer | undefined
  /** Whether the client sends a version vector with its position, which reveals a store that was set back. */
  readonly comparesPositions?: boolean
  /** The channel has something to send. */
  ready(channel: Channel): void
  /** So many bytes were put together for a subscriber. */
  prepared(bytes: number): void
  failed(channel: Channel, error: unknown): void
  ended(channel: Channel, code: RefusalCode, message: string): void
}

interface Transfer extends CatchUp {
  offset: number
}

export class Channel implements Follower {
  readonly document: HostedDocument
  readonly request: Subscribe
  readonly #owner: ChannelOwner
  readonly #unfollow: () => void
  /** What the client has been sent. */
  #version = -1
  /** Bytes of the client's own updates that were skipped since it was last sent a position. */
  #skippedBytes = 0
  readonly #shorts: ShortUpdates
  /** From this version on the client has had every update as a short bundle, but its own. */
  #shortSince = 0
  #transfer: Transfer | undefined
  #catchingUp = false
  /** What was there when the client came. */
  #wanted = 0
  #synced = false
  /** How many names of authors the client was told. */
  #named = 0
  /** Bytes that may be under way. */
  readonly window: number
  #sentBytes = 0
  #takenBytes = 0
  /** A batch was refused: those behind it are passed over until the client begins again. */
  broken = false
  /** The client was told that something is lacking here, and has not brought it back yet. */
  mayRecover = false
  /** How often the client began again. It no longer waits for batches from before that. */
  restarts = 0

  constructor(document: HostedDocument, request: Subscribe, owner: ChannelOwner) {
    this.document = document
    this.request = request
    this.#shorts = shortUpdatesOf(document.feed)
    this.#owner = owner
    this.window = Math.min(Math.max(request.window, owner.limits.frameBytesMax), owner.limits.windowBytesMax)
    this.#unfollow = document.feed.follow(this)
  }

  get handle(): number {
    return this.document.handle
  }

  /** Whether this channel's client made these changes. */
  isSource(source: object | undefined): boolean {
    return source === this
  }

  start(): void {
    if (this.document.incarnation === '') {
      this.#reach(this.document.feed.version)
      this.wake()
      return
    }
    this.#wanted = this.document.feed.version
    this.#catchUp(this.request.from, this.request.resume?.transfer)
  }

  stop(): void {
    this.#unfollow()
    this.document.release()
  }

  wake(): void {
    this.#owner.ready(this)
  }

  ended(code: RefusalCode, message: string): void {
    this.#owner.ended(this, code, message)
  }

  /** The position that the client is at with what it was sent and what it made: nothing before it is lacking there. */
  get reached(): number {
    if (this.#transfer === undefined && !this.#catchingUp) {
      for (let own = this.#ownUpdate(); own !== undefined; own = this.#ownUpdate()) this.#skip(own)
    }
    return Math.max(0, this.#version)
  }

  #skip(own: FeedUpdate): void {
    this.#version = own.to
    this.#skippedBytes += own.payload.length
  }

  /** What comes next, where all of it is the client's. */
  #ownUpdate(): FeedUpdate | undefined {
    const update = this.document.feed.after(this.#version)
    return update !== undefined && this.isSource(update.source) ? update : undefined
  }

  /** The client took so many bytes in all. */
  credit(bytes: number): void {
    if (bytes <= this.#takenBytes || bytes > this.#sentBytes) return
    this.#takenBytes = bytes
    this.wake()
  }

  #catchUp(from: From, resume?: string): void {
    if (this.#catchingUp) return
    this.#catchingUp = true
    this.document.catchUp(from, plainName(resume)).then(
      (plain) => {
        this.#catchingUp = false
        this.#owner.prepared(plain.payload.length)
        const catchUp = this.#packed(plain)
        // Only the name tells whether they are the same bytes.
        const isSame = catchUp.transfer !== '' && resume === catchUp.transfer
        const offset = isSame ? (this.request.resume?.offset ?? 0) : 0
        if (offset < catchUp.payload.length) this.#transfer = { offset, ...catchUp }
        else this.#reach(catchUp.version)
        this.wake()
      },
      (error: unknown) => this.#owner.failed(this, error),
    )
  }

  /** As it travels. What is deflated is named as such: it is other bytes. */
  #packed<T extends { readonly payload: Uint8Array; readonly transfer: string }>(plain: T): T {
    const packer = this.request.deflates === false ? undefined : this.#owner.packer
    const payload = packer?.pack(plain.payload) ?? plain.payload
    if (payload === plain.payload) return plain
    return { ...plain, payload, transfer: plain.transfer === '' ? '' : plain.transfer + PACKED }
  }

  /** The next frame that may be sent now. */
  next(): Uint8Array | undefined {
    if (this.#catchingUp || this.#sentBytes - this.#takenBytes >= this.window) return undefined
    const names = this.#nextNames()
    if (names !== undefined) return names
    if (this.#transfer !== undefined) return this.#counted(this.#nextOf(this.#transfer))
    if (!this.#synced && this.#version >= this.#wanted) {
      this.#synced = true
      return encodeFrame({ kind: 'synced', handle: this.handle, version: this.#version })
    }
    return this.#nextUpdate()
  }

  /** Before the changes, so that each can be shown with its author. */
  #nextNames(): Uint8Array | undefined {
    const { authors } = this.document
    // Clients of earlier versions do not say whether they take short bundles.
    if (authors === undefined || authors.count === this.#named || this.request.shortens === undefined) return undefined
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
      this.#transfer = { payload, version: update.to, transfer, offset: 0 }
      return this.#counted(this.#nextOf(this.#transfer))
    }
    return this.#nextPosition()
  }

  /** An update without changes, which moves the client's position past its own edits. */
  #nextPosition(): Uint8Array | undefined {
    if (this.#skippedBytes < ownEditsBytesMax || !this.#owner.comparesPositions) return undefined
    this.#skippedBytes = 0
    const { handle } = this
    return this.#counted(encodeFrame({ kind: 'update', handle, version: this.#version, payload: encodeBundle([]) }))
  }

  /** Undefined where the client takes no short bundles, or it does not fit into a frame. */
  #shortOf(update: FeedUpdate): Uint8Array | undefined {
    const { shortens, actor } = this.request
    if (!shortens) return undefined
    const { payload } = this.#packed({
      payload: this.#shorts.of(update, this.#shortSince, actor),
      transfer: '',
    })
    return payload.length <= this.#chunkBytes ? payload : undefined
  }

  #reach(version: number): void {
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
    if (to === total) {
      this.#transfer = undefined
      this.#reach(version)
    }
    if (part.length === total) return encodeFrame({ kind: 'update', handle, version, payload })
    return encodeFrame({ kind: 'chunk', handle, version, transfer: transfer.transfer, total, offset, payload: part })
  }

  #counted(frame: Uint8Array): Uint8Array {
    this.#sentBytes += frame.length
    return frame
  }
}

/** Behind the name of a transfer that was deflated. */
const PACKED = '~deflated'

function plainName(transfer: string | undefined): string | undefined {
  return transfer?.endsWith(PACKED) ? transfer.slice(0, -PACKED.length) : transfer
}

/** Frames of updates, by payload: all followers of a document get the same bytes. */
const frames = new WeakMap<Uint8Array, Uint8Array>()

function frameOf(update: FeedUpdate, payload: Uint8Array, handle: number): Uint8Array {
  const known = frames.get(payload)
  if (known !== undefined) return known
  const frame = encodeFrame({ kind: 'update', handle, version: update.to, payload })
  frames.set(payload, frame)
  return frame
}
