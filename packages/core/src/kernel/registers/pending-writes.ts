/** The changes to a map's plain values that go into the next delta. */
import { dotActor } from '../../causality/dot.ts'
import type { JsonValue } from '../../codec/json.ts'
import { pushTo } from '../../lists.ts'
import type { Encoder } from '../codec.ts'
import { dotOrder, writeDot, writeDots } from '../dots.ts'
import { NONE } from '../key-rows.ts'
import { isPending } from '../seen.ts'
import { Stamps } from './stamps.ts'
import { type WriteBlock, writeSingle, writeWrites } from './write-block.ts'
import type { WriteTable } from './write-table.ts'

export class PendingWrites {
  /** Parallel arrays of the written keys and their table rows. */
  #keys: string[] = []
  #rows: number[] = []
  /** Whether `#keys` may contain duplicates or `#rows` may be stale. */
  repeats = false
  /** Parallel arrays of the removed dots and their keys. */
  #removedDots: number[] = []
  #removedKeys: string[] = []

  /** Records a pending write to a key. */
  add(key: string, row: number): void {
    this.#keys.push(key)
    this.#rows.push(row)
  }

  /** Like `add`, for a key that may already be queued or that has several writes. */
  addAgain(key: string): void {
    this.add(key, NONE)
    this.repeats = true
  }

  /** Queues the removal of a dot. */
  remove(key: string, dot: number): void {
    this.#removedDots.push(dot)
    this.#removedKeys.push(key)
  }

  write(out: Encoder, table: WriteTable): void {
    const { site, writer } = out
    const keys = this.#keys
    if (keys.length === 0) {
      writer.varint(0)
      writer.varint(0)
      return
    }
    const rows = this.#rows
    // Times are encoded relative to the change's time. A standalone delta has none, so it uses 0.
    const time = site.standalone ? 0 : site.time()
    const repeats = this.repeats || site.shown >= site.first
    this.repeats = false
    if (keys.length === 1 && !repeats) {
      const row = rows[0] as number
      writeSingle(out, keys[0] as string, table.valueAt(row), table.stamps, table.stampAt(row), time)
      this.#writeRemoved(out, keys)
      // Emptying the arrays with `pop` keeps their capacity for the next change.
      keys.pop()
      rows.pop()
      return
    }
    this.#keys = []
    this.#rows = []
    // Writes that no other replica can have seen share one dot, so they need no sorting.
    const block = repeats ? pendingBlock(out, table, new Set(keys)) : blockOf(table, keys, rows)
    writeWrites(out, block, time)
    this.#writeRemoved(out, block.keys)
  }

  /** Encodes the pending removals. Keys already in the block are encoded as indices into `keys`. */
  #writeRemoved(out: Encoder, keys: readonly string[]): void {
    const { writer } = out
    const dots = this.#removedDots
    if (dots.length === 0) {
      writer.byte(0)
      return
    }
    if (dots.length === 1 && keys.length === 1 && keys[0] === this.#removedKeys[0]) {
      // The three bytes mean: one key, the same key as the first write, one dot.
      writer.byte(1)
      writer.byte(1)
      writer.byte(1)
      writeDot(out, dots.pop() as number)
      this.#removedKeys.pop()
      return
    }
    const removed = new Map<string, number[]>()
    for (const [i, key] of this.#removedKeys.entries()) pushTo(removed, key, dots[i] as number)
    this.#removedDots = []
    this.#removedKeys = []
    writer.varint(removed.size)
    const places = new Map<string, number>()
    for (const [i, key] of keys.entries()) if (removed.has(key)) places.set(key, i + 1)
    for (const [key, dots] of removed) {
      const place = places.get(key) ?? 0
      writer.varint(place)
      if (place === 0) writer.string(key)
      writeDots(out, dots)
    }
  }
}

/** Collects the writes to `keys` that belong in the next delta, sorted by dot. */
function pendingBlock(out: Encoder, table: WriteTable, keys: Iterable<string>): WriteBlock {
  const { site } = out
  const found: [key: string, row: number][] = []
  for (const key of keys) {
    for (let row = table.head(key); row !== NONE; row = table.after(row)) {
      const dot = table.dotAt(row)
      if (isPending(site, dot) || site.isDerived(dotActor(dot))) found.push([key, row])
    }
  }
  const order = dotOrder(out)
  found.sort(([, a], [, b]) => order(table.dotAt(a), table.dotAt(b)))
  const stamps = new Stamps()
  const numbers = Int32Array.from(found, ([, row]) => {
    const { dot, time, by } = table.writeAt(row)
    // Readers ignore the time of a derived write. That of the change stays valid when the change is restamped.
    return stamps.add(dot, isPending(site, dot) ? time : site.time(), by)
  })
  const values = found.map(([, row]) => table.valueAt(row))
  return { keys: found.map(([key]) => key), stamps: numbers, table: stamps, values }
}

function blockOf(table: WriteTable, keys: string[], rows: readonly number[]): WriteBlock {
  const stamps = new Int32Array(rows.length)
  const values: JsonValue[] = []
  for (let i = 0; i < rows.length; i += 1) {
    const row = rows[i] as number
    stamps[i] = table.stampAt(row)
    values.push(table.valueAt(row))
  }
  return { keys, stamps, table: table.stamps, values }
}
