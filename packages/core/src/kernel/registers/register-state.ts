/**
 * Register state: a set of writes, each with a dot. A write replaces the writes that its author had seen. Concurrent
 * writes coexist until a causally later write or removal replaces them. The register type decides which to read: the
 * one with the largest timestamp, all of them, or any true one.
 *
 * At the root, a last-writer-wins register keeps only the winning write. Under a removable key it also keeps losing
 * writes. Otherwise, after a removal of the winner, a replica that had dropped the loser would have no value, while a
 * replica that received the loser later would show it.
 */

import { dotActor } from '../../causality/dot.ts'
import { type JsonValue, readJson } from '../../codec/json.ts'
import { FAST_PATHS } from '../../fast-paths.ts'
import { firstWhere } from '../../lists.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { readDot, readOwnDot, writeDots } from '../dots.ts'
import { isPending, isPrivate, knows, sees } from '../seen.ts'
import { SELF, type Site } from '../site.ts'
import { type RegisterDelta, writeOne, writeRegister } from './register-block.ts'
import { after, compareWrites, mentionsActor, type Stamp, type Write } from './writes.ts'

/**
 * Which writes a register keeps after a new write:
 * - `winner`: only the one with the largest timestamp;
 * - `unseen`: the new one and those that its author had not seen;
 * - `younger`: like `unseen`, plus writes with a larger timestamp if the new write has an explicit one.
 */
export type Keep = 'winner' | 'unseen' | 'younger'

/** The winning write of a register, and the operations on its writes. */
export interface RegisterState extends Write {
  /** All writes that were neither removed nor overwritten, the winner first. */
  live(): readonly Write[]
  /** Records a local write, which replaces the writes that its author has seen. */
  set(site: Site, value: JsonValue, stamp: Stamp | undefined, keep: Keep): void
  /** Adds a losing value: its timestamp is below those of the existing writes. */
  add(site: Site, value: JsonValue): void
  /** Removes the writes that the local author has seen. */
  remove(site: Site): void
  /** Returns whether the register has no state to encode. */
  isBottom(site: Site): boolean
  /** Returns whether the state refers to an actor. */
  mentions(site: Site, actor: number): boolean
  /** Discards all writes, without recording a removal. */
  clear(): void
  /** Encodes the local edits that are not yet in a delta. */
  writePending(out: Encoder): void
  /** Encodes the whole state. */
  writeState(out: Encoder): void
  /** Merges a decoded delta or state. Returns whether the register changed. */
  join(input: Decoder, delta: RegisterDelta, keep: Keep): boolean
  /** A fast path of `join` for one ordinary write. Returns false if the input needs the general path. */
  joinPlain(input: Decoder, keep: Keep): boolean
}

const BOTTOM: Write = { dot: 0, time: 0, by: undefined, value: null }

/** The writes of one register. The winning write is stored inline, because it is nearly always the only one. */
export class DotWrites implements RegisterState {
  /** The winning write; dot 0 when there is none. */
  dot = 0
  time = 0
  by: string | undefined = undefined
  value: JsonValue = null
  /** Concurrent writes that lost to the winner but have not been overwritten or removed. */
  rest: Write[] | undefined = undefined
  /** Removed dots to include in the next delta. */
  gone: number[] | undefined = undefined
  /** Dots whose removal arrived before their write. */
  early: Set<number> | undefined = undefined
  /** Whether the parent map has queued this register for the next delta. */
  queued = false

  live(): readonly Write[] {
    if (this.dot === 0) return []
    return this.rest ? [this, ...this.rest] : [this]
  }

  set(site: Site, value: JsonValue, stamp: Stamp | undefined, keep: Keep): void {
    const isNow = stamp?.timeMicros === undefined
    const time = stamp?.timeMicros ?? this.#timeNow(site, keep)
    const by = stamp?.replica
    // Advance the clock, so that this author's next write gets a later timestamp.
    if (stamp !== undefined) site.clock.observe(time)
    const dot = site.mark()
    if (this.#isReplaced(site, time > this.time || (isNow && keep !== 'winner'), keep)) {
      if (keep === 'winner') this.#lose(site)
      else if (this.dot !== 0) this.#forget(site, this.dot)
      // Store the fields directly, to avoid allocating a temporary `Write`.
      this.#hold(dot, time, by, value)
      return
    }
    const write: Write = { dot, time, by, value }
    if (keep === 'winner') {
      if (compareWrites(site, write, this) < 0) return
      this.#lose(site)
      this.#take(write)
      return
    }
    const kept = this.live().filter((other) => {
      if (!sees(site, other.dot) || (keep === 'younger' && !isNow && compareWrites(site, other, write) > 0)) return true
      this.#forget(site, other.dot)
      return false
    })
    // If this change already made a write with a later timestamp, drop the new write, because they share a dot.
    const writes = kept.some(({ dot }) => dot === write.dot) ? kept : [...kept, write]
    // Copy the writes, because one of them may be `this`, which `#put` overwrites.
    this.#put(site, writes.map(copyWrite))
  }

  /**
   * Returns the timestamp for a new write. In `winner` mode the new write must beat the current one, which may come
   * from a fast clock or have an equal timestamp. Timestamps are always equal for seeds and migrations.
   */
  #timeNow(site: Site, keep: Keep): number {
    const time = site.time()
    if (keep !== 'winner' || this.time < time) return time
    const losesTie = dotActor(this.dot) !== SELF && compareWrites(site, { dot: 1, time, by: undefined }, this) < 0
    return this.time > time || losesTie ? after(this.time) : time
  }

  add(site: Site, value: JsonValue): void {
    const { time } = this.rest?.at(-1) ?? this
    this.#insert(site, { dot: site.dot(), time: Math.max(0, time - 1), by: undefined, value })
  }

  /** Inserts a concurrent write. Uses binary search, because thousands of replicas may write concurrently. */
  #insert(site: Site, write: Write): void {
    this.rest ??= []
    const { rest } = this
    if (compareWrites(site, write, this) > 0) {
      rest.unshift(copyWrite(this))
      this.#take(write)
    } else
      rest.splice(
        firstWhere(rest.length, (i) => compareWrites(site, rest[i] as Write, write) < 0),
        0,
        write,
      )
  }

  /** Removes all writes observed by the current change's author. */
  remove(site: Site): void {
    const kept = this.live().filter((write) => {
      if (!sees(site, write.dot)) return true
      this.#forget(site, write.dot)
      return false
    })
    this.#put(site, kept.map(copyWrite))
  }

  #forget(site: Site, dot: number): void {
    // Allocate a dot only when a write is removed, so that a no-op removal creates no change.
    site.mark()
    if (!isPrivate(site, dot)) this.#gone(dot)
  }

  /**
   * Called before the winning write is superseded without a removal. If that write is pending but was already encoded
   * in a full state, the next delta must list it as removed, so that the state and the delta can be merged in either
   * order.
   */
  #lose(site: Site): void {
    if (this.dot !== 0 && isPending(site, this.dot) && !isPrivate(site, this.dot)) this.#gone(this.dot)
  }

  /** Queues the removal of a dot for the next delta. */
  #gone(dot: number): void {
    if (this.gone) this.gone.push(dot)
    else this.gone = [dot]
  }

  #put(site: Site, writes: Write[]): void {
    writes.sort((a, b) => compareWrites(site, b, a))
    this.#take(writes[0] ?? BOTTOM)
    this.rest = writes.length > 1 ? writes.slice(1) : undefined
  }

  /** Whether a new write replaces all existing ones. This common case needs no list of writes. */
  #isReplaced(site: Site, isLater: boolean, keep: Keep): boolean {
    if (!FAST_PATHS || (keep !== 'winner' && this.rest)) return false
    return this.dot === 0 || (isLater && (keep === 'winner' || sees(site, this.dot)))
  }

  #take({ dot, time, by, value }: Write): void {
    this.#hold(dot, time, by, value)
  }

  #hold(dot: number, time: number, by: string | undefined, value: JsonValue): void {
    this.dot = dot
    this.time = time
    this.by = by
    this.value = value
  }

  isBottom(site: Site): boolean {
    this.#settleDeferred(site)
    return this.dot === 0 && !this.early
  }

  clear(): void {
    this.#take(BOTTOM)
    this.rest = undefined
    this.gone = undefined
    this.early = undefined
    this.queued = false
  }

  writePending(out: Encoder): void {
    const { site } = out
    const gone = this.gone ?? NONE
    this.gone = undefined
    // A write's timestamp is omitted if it equals the change's. A standalone delta has no change timestamp.
    const time = this.dot === 0 || site.standalone ? undefined : site.time()
    if (!FAST_PATHS || this.rest) {
      const writes = this.live().filter((write) => isPending(site, write.dot))
      writeRegister(out, writes, gone, time)
      return
    }
    // Fast path: the register has no concurrent writes.
    const pending = this.dot !== 0 && isPending(site, this.dot)
    out.writer.varint((pending ? 2 : 0) + (gone.length > 0 ? 1 : 0))
    if (pending) writeOne(out, this, time)
    if (gone.length > 0) writeDots(out, gone)
  }

  writeState(out: Encoder): void {
    this.#settleDeferred(out.site)
    writeRegister(out, this.live(), [...(this.early ?? [])], undefined)
  }

  mentions(site: Site, actor: number): boolean {
    this.#settleDeferred(site)
    return this.early !== undefined && mentionsActor(this.early, actor)
  }

  /** Stops tracking out-of-order removals whose writes have now arrived. */
  #settleDeferred(site: Site): void {
    if (!this.early) return
    for (const dot of this.early) if (knows(site, dot)) this.early.delete(dot)
    if (this.early.size === 0) this.early = undefined
  }

  /** Merges a block. Returns whether anything changed. */
  join(input: Decoder, delta: RegisterDelta, keep: Keep): boolean {
    const { site, context } = input
    // Advance the clock, so that subsequent local writes get later timestamps.
    for (const { time } of delta.writes) site.clock.observe(time)
    if (this.#isReplacedBy(site, delta, keep, context)) {
      this.#lose(site)
      this.#take(delta.writes[0] as Write)
      return true
    }
    const [only] = delta.writes
    if (only && this.#isBeside(site, delta, keep, context)) {
      this.#insert(site, only)
      return true
    }
    const removed = new Set(delta.removed)
    const fresh = delta.writes.filter(
      ({ dot }) => !knows(site, dot) && !removed.has(dot) && this.early?.has(dot) !== true,
    )
    const shown = context ? new Set(delta.writes.map((write) => write.dot)) : undefined
    const kept = this.live().filter(({ dot }) => {
      if (!removed.has(dot) && (!shown || !context?.has(dot) || shown.has(dot))) return true
      // Another replica saw this pending write in a full state and removed it, so the next delta must list the removal.
      if (isPending(site, dot)) this.#gone(dot)
      return false
    })
    for (const dot of delta.removed) if (!knows(site, dot)) this.#defer(site, dot)
    if (fresh.length === 0 && kept.length === this.live().length) return false
    const writes = [...kept.map(copyWrite), ...fresh]
    if (keep === 'winner' && kept.length > 0 && fresh.some((write) => compareWrites(site, write, this) > 0))
      this.#lose(site)
    this.#put(site, writes)
    if (keep === 'winner') this.rest = undefined
    return true
  }

  /**
   * Fast path: merges a delta with a single write that uses the change's time and replaces the only existing write, if
   * any. Otherwise changes nothing and returns false.
   */
  joinPlain(input: Decoder, keep: Keep): boolean {
    const { reader, site, time } = input
    const before = this.dot
    const head = reader.byte()
    if (head >> 1 !== 1 || this.rest || this.early) return false
    const dot = readOwnDot(input)
    if (reader.byte() !== 0) return false
    const value = readJson(reader)
    if (before === 0 || keep === 'winner') {
      if (head !== 2 || (before !== 0 && time <= this.time)) return false
    } else if (head !== 3 || reader.byte() !== 1 || readDot(input) !== before || isPending(site, before)) return false
    if (!reader.endsInZeros(0)) return false
    site.clock.observe(time)
    this.#lose(site)
    this.#hold(dot, time, undefined, value)
    return true
  }

  /** Whether a delta is a single write that replaces the only existing write, which is the common case. */
  #isReplacedBy(site: Site, { writes, removed }: RegisterDelta, keep: Keep, context: Decoder['context']): boolean {
    const write = writes[0]
    if (!FAST_PATHS || !write || writes.length > 1) return false
    if (this.rest || this.early) return false
    if (knows(site, write.dot)) return false
    // A full state may have removed the current write, so use the general path.
    if (context && this.dot !== 0) return false
    if (this.dot === 0 || keep === 'winner') {
      return removed.length === 0 && (this.dot === 0 || compareWrites(site, write, this) > 0)
    }
    return removed.length === 1 && removed[0] === this.dot && !isPending(site, this.dot)
  }

  /** Whether a delta only adds one write that is concurrent with the existing ones. */
  #isBeside(site: Site, { writes, removed }: RegisterDelta, keep: Keep, context: Decoder['context']): boolean {
    if (writes.length > 1 || removed.length > 0 || context || this.early) return false
    return this.dot !== 0 && keep !== 'winner' && !knows(site, (writes[0] as Write).dot)
  }

  #defer(site: Site, dot: number): void {
    site.mentioned.add(dotActor(dot))
    this.early ??= new Set()
    this.early.add(dot)
  }
}

export function copyWrite({ dot, time, by, value }: Write): Write {
  return { dot, time, by, value }
}

const NONE: readonly number[] = []
