/**
 * A columnar table of writes by key. Each row holds a stamp index and a value. A key maps to the row of its winning
 * write; concurrent writes are chained through `#next`, in any order.
 */

import type { JsonValue } from '../../codec/json.ts'
import { grown } from '../../sequence/spans.ts'
import { KeyRows, NONE } from '../key-rows.ts'
import type { Site } from '../site.ts'
import { Stamps } from './stamps.ts'
import type { WriteBlock } from './write-block.ts'
import { isFarFromOrder, rowsInOrder } from './write-order.ts'
import type { Write } from './writes.ts'

/** Unused stamps are dropped once the stamp count exceeds twice the row count plus this number. */
const STALE_STAMPS_MAX = 1024

export class WriteTable {
  #rows = new KeyRows<string>()
  /** Each row's index into `stamps`; -1 for a free row. */
  #stampOf: Int32Array = new Int32Array(0)
  #values: JsonValue[] = []
  /** For each row, the 1-based index of the key's next row, or 0. Allocated on the first concurrent write. */
  #next: Int32Array | undefined
  #free: number[] = []
  /** The number of rows, including free ones. */
  #count = 0
  stamps: Stamps = new Stamps()
  /** Whether the rows are sorted by dot, then key, with no free rows. */
  #ordered = true

  /**
   * Creates a table from a block, taking ownership of the block's arrays.
   * @param ordered whether the writes are in canonical order, as in a full state.
   */
  static of(site: Site, { keys, stamps, table, values }: WriteBlock, ordered: boolean): WriteTable {
    const made = new WriteTable()
    const rows = new KeyRows(keys)
    made.stamps = table
    if (rows.size === keys.length) {
      made.#rows = rows
      made.#stampOf = stamps
      made.#values = values
      made.#count = keys.length
    } else {
      // Some keys have several writes.
      made.reserve(keys.length)
      for (let i = 0; i < keys.length; i += 1)
        made.add(site, keys[i] as string, stamps[i] as number, values[i] as JsonValue)
    }
    made.#ordered = ordered
    return made
  }

  /** Number of keys. */
  get size(): number {
    return this.#rows.size
  }

  /** The number of rows, including free ones. */
  get rowCount(): number {
    return this.#count
  }

  /** Row of the winning write of a key. */
  head(key: string): number {
    return this.#rows.get(key)
  }

  /** Returns the next row with the same key, or `NONE` if there is none. */
  after(row: number): number {
    return this.#next ? (this.#next[row] as number) - 1 : NONE
  }

  /** Returns the keys that have concurrent writes. */
  contested(): string[] {
    if (!this.#next) return []
    return this.#rows.keys.filter((key, row) => key !== undefined && this.after(row) !== NONE) as string[]
  }

  has(key: string): boolean {
    return this.head(key) !== NONE
  }

  keys(): string[] {
    return this.#rows.keys.filter((key) => key !== undefined)
  }

  /** Returns a row's key if the row holds that key's winning write, otherwise undefined. */
  keyAt(row: number): string | undefined {
    return this.#rows.keys[row]
  }

  stampAt(row: number): number {
    return this.#stampOf[row] as number
  }

  dotAt(row: number): number {
    return this.stamps.dots[this.#stampOf[row] as number] as number
  }

  timeAt(row: number): number {
    return this.stamps.times[this.#stampOf[row] as number] as number
  }

  valueAt(row: number): JsonValue {
    return this.#values[row] as JsonValue
  }

  writeAt(row: number): Write {
    return { ...this.stamps.at(this.stampAt(row)), value: this.valueAt(row) }
  }

  /** Replaces the only write of a key. */
  replace(row: number, stamp: number, value: JsonValue): void {
    this.#ordered &&= this.#stampOf[row] === stamp
    this.#stampOf[row] = stamp
    this.#values[row] = value
  }

  /** Adds the first write of a key and returns its row. */
  insert(key: string, stamp: number, value: JsonValue): number {
    const row = this.#take(stamp, value)
    this.#rows.set(key, row)
    return row
  }

  /** Adds a possibly concurrent write. Compares it only with the winner, to avoid quadratic cost for many writes. */
  add(site: Site, key: string, stamp: number, value: JsonValue): void {
    const head = this.head(key)
    const row = this.#take(stamp, value)
    if (head === NONE) {
      this.#rows.set(key, row)
      return
    }
    this.#next ??= new Int32Array(this.#stampOf.length)
    if (this.stamps.compare(site, stamp, this.stampAt(head)) > 0) {
      this.#rows.move(head, row)
      this.#next[row] = head + 1
    } else {
      this.#rows.keys[row] = undefined
      this.#next[row] = this.#next[head] as number
      this.#next[head] = row + 1
    }
  }

  #take(stamp: number, value: JsonValue): number {
    this.#ordered = false
    const row = this.#free.pop() ?? this.#count
    if (row < this.#count) this.#values[row] = value
    else {
      this.reserve(1)
      this.#values.push(value)
      this.#count += 1
    }
    this.#stampOf[row] = stamp
    return row
  }

  /** Grows the typed-array columns to fit `count` more rows. */
  reserve(count: number): void {
    const needed = this.#count + count
    const present = this.#stampOf.length
    if (needed <= present) return
    const room = Math.max(needed, present + (present >> 1) + 8)
    this.#stampOf = grown(this.#stampOf, room)
    if (this.#next) this.#next = grown(this.#next, room)
  }

  /** Preallocates all columns for `count` more rows, to avoid copying them repeatedly as they grow. */
  expect(count: number): void {
    this.reserve(count)
    for (const column of [this.#rows.keys, this.#values]) {
      const { length } = column
      column.length = length + count
      column.length = length
    }
  }

  /** Removes the writes of a key for which `keeps` returns false. */
  retain(site: Site, key: string, keeps: (row: number) => boolean): void {
    const head = this.head(key)
    let first = NONE
    let last = NONE
    for (let row = head; row !== NONE;) {
      const next = this.after(row)
      if (keeps(row)) {
        if (last === NONE) first = row
        else if (this.#next) this.#next[last] = row + 1
        last = row
      } else this.#release(row)
      row = next
    }
    if (this.#next && last !== NONE) this.#next[last] = 0
    if (first === head) return
    if (first === NONE) this.#rows.delete(head)
    else this.#rows.move(head, this.#crown(site, first))
  }

  /** Finds a key's new winning write after the old one was removed, moves it to the front and returns its row. */
  #crown(site: Site, first: number): number {
    let winner = first
    let before = NONE
    for (let last = first, row = this.after(first); row !== NONE; last = row, row = this.after(row)) {
      if (this.stamps.compare(site, this.stampAt(row), this.stampAt(winner)) < 0) continue
      winner = row
      before = last
    }
    if (before !== NONE && this.#next) {
      this.#next[before] = this.#next[winner] as number
      this.#next[winner] = first + 1
    }
    return winner
  }

  #release(row: number): void {
    if (this.#next) this.#next[row] = 0
    this.#stampOf[row] = NONE
    this.#values[row] = null
    this.#free.push(row)
    this.#ordered = false
  }

  /** Drops unused stamps once there are many. Invalidates stamp indices. */
  tidy(): void {
    if (this.stamps.length > 2 * this.#count + STALE_STAMPS_MAX) this.#renumberStamps()
  }

  #renumberStamps(): void {
    const numbers = new Int32Array(this.stamps.length).fill(NONE)
    const stamps = new Stamps()
    for (let row = 0; row < this.#count; row += 1) {
      const stamp = this.stampAt(row)
      if (stamp === NONE) continue
      if (numbers[stamp] === NONE) {
        const { dot, time, by } = this.stamps.at(stamp)
        numbers[stamp] = stamps.add(dot, time, by)
      }
      this.#stampOf[row] = numbers[stamp] as number
    }
    this.stamps = stamps
  }

  #keysByRow(): string[] {
    const { keys } = this.#rows
    if (!this.#next) return keys as string[]
    const all = keys.slice()
    for (let head = 0; head < keys.length; head += 1) {
      if (keys[head] === undefined) continue
      for (let row = this.after(head); row !== NONE; row = this.after(row)) all[row] = keys[head]
    }
    return all as string[]
  }

  /** Returns all writes in canonical order, valid until the next change, and the table to use in place of this one. */
  inOrder(site: Site): { readonly block: WriteBlock; readonly table: WriteTable } {
    const count = this.#count
    const keys = this.#keysByRow()
    const stampOf = this.#stampOf.subarray(0, count)
    const table = this.stamps
    if (!this.#ordered) {
      const rows = rowsInOrder(site, { count, dots: table.dots, stampOf, keys })
      this.#ordered = rows.length === count && rows.every((row, i) => row === i)
      if (!this.#ordered) return this.#moved(site, rows, keys)
    }
    return { block: { keys, stamps: stampOf, table, values: this.#values }, table: this }
  }

  #moved(site: Site, rows: Int32Array, keys: readonly string[]): ReturnType<WriteTable['inOrder']> {
    const stamps = new Int32Array(rows.length)
    const block: WriteBlock = { keys: [], stamps, table: this.stamps, values: [] }
    // Cache fields in local variables: this code often runs on a large document before the JIT has optimised it.
    const stampOf = this.#stampOf
    const values = this.#values
    const keysMoved = block.keys
    const valuesMoved = block.values
    for (let i = 0; i < rows.length; i += 1) {
      const row = rows[i] as number
      stamps[i] = stampOf[row] as number
      keysMoved[i] = keys[row] as string
      valuesMoved[i] = values[row] as JsonValue
    }
    return { block, table: isFarFromOrder(rows) ? WriteTable.of(site, block, true) : this }
  }
}
