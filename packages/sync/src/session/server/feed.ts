/**
 * The recent updates of one document, encoded once for all followers. Changes stored in the same turn form one update.
 * Followers track only a version; one that falls behind the oldest cached update catches up from the log.
 */
import { encodeBundle, isSnapshot, type ShortBundle } from '@joinery/core'
import type { SessionLimits } from '../wire/limits.ts'
import type { RefusalCode } from '../wire/refusal.ts'

/** What followers have made of an update. The values of a `WeakMap` would survive until a full garbage collection. */
interface Encodings {
  /** The shortest payload, which may refer to earlier updates. */
  short: ShortBundle | undefined
  /** A self-contained payload for followers that are missing an update that `short` refers to. */
  alone: Uint8Array | undefined
  /** The frame of each payload that was sent. */
  readonly frames: Map<Uint8Array, Uint8Array>
}

/** All changes between two log versions. */
export interface FeedUpdate {
  /** The log version before the first change. */
  readonly from: number
  /** The log version after the last change. */
  readonly to: number
  /** A bundle of changes, or a recovery snapshot uploaded by a client. */
  readonly payload: Uint8Array
  /** The follower that sent all of these changes; undefined if they did not all come from one follower. */
  readonly source: object | undefined
  /** @internal */
  encodings?: Encodings
}

export function encodingsOf(update: FeedUpdate): Encodings {
  update.encodings ??= { short: undefined, alone: undefined, frames: new Map() }
  return update.encodings
}

/** A stored change that is to be published to a document's followers. */
export interface FeedEntry {
  /** The encoded change. */
  readonly change: Uint8Array
  /** The follower that sent the change, which does not need to receive it. */
  readonly source: object | undefined
}

/** A subscriber of a `Feed`. */
export interface Follower {
  /** The follower still needs the updates after this version. If absent, updates are cached up to the size limits. */
  readonly needsAfter?: number
  /** Called when the feed has new updates. */
  wake(): void
  /** Called when the document, or this incarnation of it, is no longer available. */
  ended(code: RefusalCode, message: string): void
}

/** Total memory used by the feeds of all documents. */
export interface FeedsKept {
  /** The size of all cached updates. */
  bytes: number
}

/** Estimated overhead per update, for its objects and encoded frame. Dominates the cost of small updates. */
const UPDATE_BYTES = 800

const costOf = ({ payload }: FeedUpdate): number => UPDATE_BYTES + payload.length

/**
 * The recent updates of one document, encoded once for all followers. A follower that falls behind the oldest cached
 * update catches up from the log.
 */
export class Feed {
  readonly #limits: SessionLimits
  readonly #soon: (task: () => void) => void
  readonly #followers = new Set<Follower>()
  /** Cached updates by starting version, oldest first. */
  readonly #updates = new Map<number, FeedUpdate>()
  readonly #kept: FeedsKept
  #bytes = 0
  #pending: FeedEntry[] = []
  #pendingBytes = 0
  #version: number
  #scheduled = false

  constructor(
    version: number,
    limits: SessionLimits,
    soon: (task: () => void) => void,
    kept: FeedsKept = { bytes: 0 },
  ) {
    this.#version = version
    this.#limits = limits
    this.#soon = soon
    this.#kept = kept
  }

  /** The log version at the end of the last update. */
  get version(): number {
    return this.#version
  }

  /** Like `version`, but including entries not yet merged into an update. */
  get head(): number {
    return this.#version + this.#pending.length
  }

  /** The number of current followers. */
  get followers(): number {
    return this.#followers.size
  }

  /** Memory used by cached updates and pending entries. */
  get byteLength(): number {
    return this.#bytes + this.#pendingBytes
  }

  /** Adds a follower. Returns a function that removes it. */
  follow(follower: Follower): () => void {
    this.#followers.add(follower)
    return () => this.#followers.delete(follower)
  }

  /** Appends newly stored log entries. */
  add(entries: readonly FeedEntry[]): void {
    const { updateChangesMax, frameBytesMax } = this.#limits
    for (const entry of entries) {
      // A snapshot always forms its own update.
      const isAlone = isSnapshot(entry.change)
      if (isAlone) this.#merge()
      this.#pending.push(entry)
      this.#pendingBytes += entry.change.length
      if (isAlone || this.#pending.length >= updateChangesMax || this.#pendingBytes >= frameBytesMax / 2) this.#merge()
    }
    if (this.#scheduled) return
    this.#scheduled = true
    this.#soon(() => {
      this.#scheduled = false
      this.flush()
      this.#soon(() => this.#dropSent())
    })
  }

  /** Merges the pending entries into an update, and wakes the followers. */
  flush(): void {
    this.#merge()
    for (const follower of this.#followers) follower.wake()
  }

  #merge(): void {
    const pending = this.#pending
    if (pending.length === 0) return
    const from = this.#version
    this.#version += pending.length
    this.#pending = []
    this.#pendingBytes = 0
    if (this.#followers.size === 0) {
      this.#forget()
      return
    }
    const source = pending[0]?.source
    const same = source !== undefined && pending.every((entry) => entry.source === source)
    const [{ change: first }] = pending as [FeedEntry]
    const payload = isSnapshot(first) ? first : encodeBundle(pending.map(({ change }) => change))
    const update = { from, to: this.#version, payload, source: same ? source : undefined }
    this.#updates.set(from, update)
    this.#account(costOf(update))
    for (const oldest of this.#updates.values()) {
      // Always keep the newest update, unless it is a recovery snapshot, which can be read from the log.
      if (!this.#isFull || (oldest === update && !isSnapshot(payload))) break
      this.#drop(oldest)
    }
  }

  /** Drops the updates that no follower needs, before the garbage collector moves them to the old generation. */
  #dropSent(): void {
    let needed = this.#version
    for (const { needsAfter = 0 } of this.#followers) needed = Math.min(needed, needsAfter)
    for (const oldest of this.#updates.values()) {
      if (oldest.to > needed) break
      this.#drop(oldest)
    }
  }

  #drop(update: FeedUpdate): void {
    this.#updates.delete(update.from)
    this.#account(-costOf(update))
  }

  get #isFull(): boolean {
    const { feedBytesMax, feedTotalBytesMax } = this.#limits
    return this.#bytes > feedBytesMax || this.#kept.bytes > feedTotalBytesMax
  }

  #account(bytes: number): void {
    this.#bytes += bytes
    this.#kept.bytes += bytes
  }

  #forget(): void {
    this.#updates.clear()
    this.#account(-this.#bytes)
  }

  /** Drops all cached updates. Called when no followers are left. */
  close(): void {
    this.#forget()
  }

  /** Returns the update that starts at `version`, or undefined if it was evicted or does not exist yet. */
  after(version: number): FeedUpdate | undefined {
    return this.#updates.get(version)
  }

  /** Skips to a version and drops all updates, so followers must catch up from the store. */
  jump(version: number): void {
    this.#pending = []
    this.#pendingBytes = 0
    this.#forget()
    this.#version = version
    this.flush()
  }

  /** Tells all followers why the document is no longer available, then drops them and the cached updates. */
  end(code: RefusalCode, message: string): void {
    for (const follower of [...this.#followers]) follower.ended(code, message)
    this.#followers.clear()
    this.#forget()
  }
}
