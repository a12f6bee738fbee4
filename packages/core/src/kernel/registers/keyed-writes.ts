/**
 * Stores the plain values of a map: the multi-key equivalent of `DotWrites`. Each write is a row of a `WriteTable` and
 * remains until a causally later write or removal replaces it.
 *
 * The members of a converted object have derived dots, which never become known. Each converter sends them again, so
 * their removals stay deferred for ever.
 */
import { dotActor } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import type { Decoder, Encoder } from '../codec.ts'
import { writeDots } from '../dots.ts'
import { NONE } from '../key-rows.ts'
import { isPending, isPrivate, knows, sees } from '../seen.ts'
import type { Site } from '../site.ts'
import { PendingWrites } from './pending-writes.ts'
import { type SingleWrite, type WriteBlock, writeWrites } from './write-block.ts'
import { WriteTable } from './write-table.ts'
import { mentionsActor, type Stamp, type Write } from './writes.ts'
import { type Removal, readReplaced, type WritesDelta } from './writes-delta.ts'

/** Called with each key before it changes. */
type Changes = (key: string) => void

export class KeyedWrites {
  #table = new WriteTable()
  /** Dots whose removal arrived before their write, by key. */
  readonly #deferred = new Map<string, Set<number>>()
  #pending = new PendingWrites()

  get size(): number {
    return this.#table.size
  }

  has(key: string): boolean {
    return this.#table.has(key)
  }

  keys(): string[] {
    return this.#table.keys()
  }

  /** Returns the row of a key's winning write. The row is valid until the next change. */
  head(key: string): number {
    return this.#table.head(key)
  }

  /** The value of the winning write of a key. */
  value(key: string): JsonValue | undefined {
    const row = this.#table.head(key)
    return row === NONE ? undefined : this.#table.valueAt(row)
  }

  /** The winning write of a key. */
  winner(key: string): Write | undefined {
    const row = this.#table.head(key)
    return row === NONE ? undefined : this.#table.writeAt(row)
  }

  /** All writes of a key, the winner first. */
  live(key: string): Write[] {
    const writes: Write[] = []
    for (let row = this.#table.head(key); row !== NONE; row = this.#table.after(row))
      writes.push(this.#table.writeAt(row))
    return writes
  }

  /** Keys with several concurrent writes. */
  contested(): string[] {
    return this.#table.contested()
  }

  visitTags(visit: (dot: number) => void): void {
    const table = this.#table
    for (let row = 0; row < table.rowCount; row += 1) if (table.stampAt(row) !== NONE) visit(table.dotAt(row))
  }

  /**
   * Writes a value, replacing the writes that the author has seen. With an explicit timestamp, newer writes are kept.
   * @param row the row of the key's winning write, or `NONE`.
   */
  set(site: Site, key: string, row: number, value: JsonValue, stamp: Stamp | undefined): void {
    const table = this.#table
    const isNow = stamp?.timeMicros === undefined
    const time = stamp?.timeMicros ?? site.time()
    // Advance the clock, so that this author's next write gets a later timestamp.
    if (stamp !== undefined) site.clock.observe(time)
    const dot = site.mark()
    table.tidy()
    const number = table.stamps.add(dot, time, stamp?.replica)
    if (row === NONE) this.#pending.add(key, table.insert(key, number, value))
    else if (table.after(row) !== NONE) this.#setAmong(site, key, number, value, isNow)
    else if (table.stampAt(row) === number) table.replace(row, number, value)
    else if ((isNow || time > table.timeAt(row)) && sees(site, table.dotAt(row))) {
      this.#overwritten(site, key, row)
      table.replace(row, number, value)
    } else this.#setAmong(site, key, number, value, isNow)
  }

  /** Adds a member of a converted object. It has the time 0, so that it loses to any other write. */
  addOriginal(site: Site, key: string, dot: number, value: JsonValue): void {
    if (this.#isSettled(site, key, dot)) return
    this.#pending.addAgain(key)
    this.#table.add(site, key, this.#table.stamps.add(dot, 0, undefined), value)
  }

  /** Adds a losing value to a key: its timestamp is below those of the existing writes. */
  addLoser(site: Site, key: string, value: JsonValue): void {
    const time = Math.max(0, (this.live(key).at(-1)?.time ?? 0) - 1)
    this.#pending.addAgain(key)
    this.#table.add(site, key, this.#table.stamps.add(site.dot(), time, undefined), value)
  }

  /** Called before a write is replaced. Queues its removal for the next delta if others may have seen it. */
  #overwritten(site: Site, key: string, row: number): void {
    const dot = this.#table.dotAt(row)
    // A write that no peer can have seen belongs to the current change, so its key is already queued.
    if (isPrivate(site, dot)) return
    this.#sendRemoval(site, key, dot)
    this.#pending.add(key, row)
  }

  #setAmong(site: Site, key: string, stamp: number, value: JsonValue, isNow: boolean): void {
    const table = this.#table
    const dot = table.stamps.dots[stamp]
    this.#pending.addAgain(key)
    let replaced = false
    table.retain(site, key, (row) => {
      const isOlder = isNow || table.stamps.compare(site, table.stampAt(row), stamp) <= 0
      if (isOlder && sees(site, table.dotAt(row))) {
        this.#forget(site, key, row)
        return false
      }
      // This change already wrote the key with a later timestamp. The two writes share a dot, so drop the new one.
      if (table.dotAt(row) === dot) replaced = true
      return true
    })
    if (!replaced) table.add(site, key, stamp, value)
  }

  /** Removes the writes to a key that the author of the current change has seen. */
  remove(site: Site, key: string): void {
    const table = this.#table
    table.retain(site, key, (row) => {
      if (!sees(site, table.dotAt(row))) return true
      this.#pending.addAgain(key)
      this.#forget(site, key, row)
      return false
    })
  }

  /** Records that the local actor is about to remove a write. */
  #forget(site: Site, key: string, row: number): void {
    const dot = this.#table.dotAt(row)
    // Allocate a dot only when a write is removed, so that a no-op removal creates no change.
    site.mark()
    if (!isPrivate(site, dot)) this.#sendRemoval(site, key, dot)
  }

  #sendRemoval(site: Site, key: string, dot: number): void {
    this.#pending.remove(key, dot)
    if (!knows(site, dot) && site.isDerived(dotActor(dot))) this.#defer(site, key, dot)
  }

  isBottom(site: Site): boolean {
    this.#settleDeferred(site)
    return this.#table.size === 0 && this.#deferred.size === 0
  }

  mentions(site: Site, actor: number): boolean {
    this.#settleDeferred(site)
    for (const dots of this.#deferred.values()) if (mentionsActor(dots, actor)) return true
    return false
  }

  /** Returns, for one key, the dots of writes that were removed before they arrived. */
  earlyOf(key: string): Iterable<number> {
    return this.#deferred.get(key) ?? []
  }

  /** Stops tracking out-of-order removals whose writes have now arrived. */
  #settleDeferred(site: Site): void {
    for (const [key, dots] of this.#deferred) {
      for (const dot of dots) if (knows(site, dot)) dots.delete(dot)
      if (dots.size === 0) this.#deferred.delete(key)
    }
  }

  clear(): void {
    this.#table = new WriteTable()
    this.#deferred.clear()
    this.#pending = new PendingWrites()
  }

  writePending(out: Encoder): void {
    this.#pending.write(out, this.#table)
  }

  writeState(out: Encoder): void {
    const { site, writer } = out
    const { block, table } = this.#table.inOrder(site)
    this.#table = table
    writeWrites(out, block, 0)
    this.#settleDeferred(site)
    writer.varint(this.#deferred.size)
    for (const key of [...this.#deferred.keys()].sort()) {
      writer.varint(0)
      writer.string(key)
      writeDots(out, [...(this.#deferred.get(key) as Set<number>)])
    }
  }

  /**
   * Merges a decoded delta or full state.
   * @param changes called with each key before it changes.
   */
  join(input: Decoder, delta: WritesDelta, changes: Changes | undefined): void {
    const { site } = input
    const { single, block, removed } = delta
    if (input.context && this.#table.size > 0) this.#takeAway(input, delta, changes)
    for (const removal of removed) this.#joinRemoval(site, removal, changes)
    if (single) this.#joinSingle(site, single, changes)
    else if (block) this.#joinBlock(input, block, changes)
    this.#table.tidy()
  }

  #joinSingle(site: Site, write: SingleWrite, changes: Changes | undefined): void {
    const { key, dot, value } = write
    if (knows(site, dot) || this.#isSettled(site, key, dot)) return
    changes?.(key)
    this.#table.add(site, key, this.#learn(site, write), value)
  }

  /**
   * Fast path for a delta with one new write. Call before reading the delta's removals. Merges the write if it replaces
   * either no write or the key's only write. Otherwise changes nothing and returns false.
   */
  joinPlain(input: Decoder, write: SingleWrite): boolean {
    const { reader, site } = input
    const table = this.#table
    const { key, value } = write
    if (this.#deferred.size > 0 || dotActor(write.dot) !== input.author) return false
    if (reader.endsInZeros(2)) table.add(site, key, this.#learn(site, write), value)
    else {
      const row = table.head(key)
      if (row === NONE || table.after(row) !== NONE || !knows(site, table.dotAt(row))) return false
      if (readReplaced(input) !== table.dotAt(row)) return false
      table.replace(row, this.#learn(site, write), value)
    }
    table.tidy()
    return true
  }

  #joinBlock(input: Decoder, block: WriteBlock, changes: Changes | undefined): void {
    const { site } = input
    const table = this.#table
    const known = block.table.dots.map((dot) => knows(site, dot))
    const needsChecks = this.#deferred.size > 0 || block.table.dots.some((dot) => site.isDerived(dotActor(dot)))
    if (table.size === 0 && !needsChecks && !changes && !known.includes(true)) {
      for (const time of block.table.times) site.clock.observe(time)
      this.#table = WriteTable.of(site, block, isCanonical(input))
      return
    }
    const { keys, stamps, values } = block
    const numbers = new Int32Array(known.length).fill(NONE)
    table.expect(stamps.reduce((news, stamp) => news + (known[stamp] ? 0 : 1), 0))
    for (let i = 0; i < keys.length; i += 1) {
      const stamp = stamps[i] as number
      if (known[stamp]) continue
      const key = keys[i] as string
      if (needsChecks && this.#isSettled(site, key, block.table.dots[stamp] as number)) continue
      if (numbers[stamp] === NONE) numbers[stamp] = this.#learn(site, block.table.at(stamp))
      changes?.(key)
      table.add(site, key, numbers[stamp] as number, values[i] as JsonValue)
    }
  }

  /** Stores a received write's dot, timestamp and author in the table, and returns their index. */
  #learn(site: Site, { dot, time, by }: Omit<SingleWrite, 'key' | 'value'>): number {
    // Advance the clock, so that subsequent local writes get later timestamps.
    site.clock.observe(time)
    return this.#table.stamps.add(dot, site.isDerived(dotActor(dot)) ? 0 : time, by)
  }

  /** Whether a write whose dot is unknown has been removed, or is a derived one that has arrived before. */
  #isSettled(site: Site, key: string, dot: number): boolean {
    if (this.#deferred.get(key)?.has(dot)) return true
    return site.isDerived(dotActor(dot)) && this.live(key).some((write) => write.dot === dot)
  }

  #joinRemoval(site: Site, { key, dots }: Removal, changes: Changes | undefined): void {
    const table = this.#table
    // Remember removals of unknown dots, so that their writes are ignored in this block and in later ones.
    for (const dot of dots) if (!knows(site, dot)) this.#defer(site, key, dot)
    if (!table.has(key)) return
    const removed = new Set(dots)
    table.retain(site, key, (row) => !removed.has(table.dotAt(row)) || this.#lose(site, key, row, changes))
  }

  #defer(site: Site, key: string, dot: number): void {
    site.mentioned.add(dotActor(dot))
    const deferred = this.#deferred.get(key)
    if (!deferred) this.#deferred.set(key, new Set([dot]))
    else deferred.add(dot)
  }

  /** Called before a received block removes a write. Always returns false, for use in `retain`. */
  #lose(site: Site, key: string, row: number, changes: Changes | undefined): false {
    const dot = this.#table.dotAt(row)
    // Another replica saw this pending write in a full state and removed it, so the next delta must list the removal.
    if (isPending(site, dot)) this.#pending.remove(key, dot)
    this.#pending.repeats = true
    changes?.(key)
    return false
  }

  /** Removes the writes that are in a received full state's causal context but not in its content. */
  #takeAway(input: Decoder, delta: WritesDelta, changes: Changes | undefined): void {
    const { site, context } = input
    const table = this.#table
    const claimed = table.stamps.dots.map((dot) => context?.has(dot) === true)
    if (!claimed.includes(true)) return
    const shown = this.#shownRows(site, delta)
    const stays = (row: number): boolean => !claimed[table.stampAt(row)] || shown[row] === 1
    for (let head = 0; head < table.rowCount; head += 1) {
      const key = table.keyAt(head)
      if (key === undefined) continue
      let row = head
      while (row !== NONE && stays(row)) row = table.after(row)
      if (row !== NONE) table.retain(site, key, (other) => stays(other) || this.#lose(site, key, other, changes))
    }
  }

  /** Returns a flag per row: 1 if the received full state contains that write. */
  #shownRows(site: Site, { single, block }: WritesDelta): Uint8Array {
    const table = this.#table
    const shown = new Uint8Array(table.rowCount)
    const find = rowFinder(table)
    const mark = (key: string, dot: number): void => {
      const row = find(key, dot)
      if (row !== NONE) shown[row] = 1
    }
    if (single) mark(single.key, single.dot)
    if (!block) return shown
    const known = block.table.dots.map((dot) => knows(site, dot))
    for (let i = 0; i < block.keys.length; i += 1) {
      const stamp = block.stamps[i] as number
      if (known[stamp]) mark(block.keys[i] as string, block.table.dots[stamp] as number)
    }
    return shown
  }
}

/** Whether a block is a full state in canonical order, which holds if its actor table is sorted. */
function isCanonical({ context, actors, site }: Decoder): boolean {
  const { compare } = site.actors
  return context !== undefined && actors.every((actor, i) => i === 0 || compare(actors[i - 1] as number, actor) < 0)
}

/** Returns a function that finds a row by key and dot. Stays fast even if one key has very many writes. */
function rowFinder(table: WriteTable): (key: string, dot: number) => number {
  const indices = new Map<string, Map<number, number>>()
  return (key, dot) => {
    const head = table.head(key)
    if (head === NONE || table.after(head) === NONE) return head !== NONE && table.dotAt(head) === dot ? head : NONE
    const index = indices.get(key) ?? byDot(table, key)
    indices.set(key, index)
    return index.get(dot) ?? NONE
  }
}

function byDot(table: WriteTable, key: string): Map<number, number> {
  const index = new Map<number, number>()
  for (let row = table.head(key); row !== NONE; row = table.after(row)) index.set(table.dotAt(row), row)
  return index
}
