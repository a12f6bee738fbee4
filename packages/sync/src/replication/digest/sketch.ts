/**
 * A rateless set sketch (Yang, Gilad, Alizadeh, "Practical rateless set reconciliation", 2024): an infinite sequence of
 * cells. Recovering the difference of two sets takes a prefix of 1.35 to 1.7 cells per differing item, with no need to
 * know the number of such items. Computed cells are updated incrementally, so sending a digest is cheap.
 */
import type { Hash64 } from '../hash64.ts'
import type { Cell } from '../messages/messages.ts'

/** Generates the indices of the cells that contain an item: cell 0, then increasingly sparse ones. */
class Placement {
  index = 0
  #state: number

  constructor({ high, low }: Hash64) {
    this.#state = (high ^ Math.imul(low, 0x9e37_79b1)) >>> 0
  }

  next(): void {
    this.#state = (this.#state + 0x6d2b_79f5) >>> 0
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    const random = (mixed ^ (mixed >>> 14)) >>> 0
    // IEEE 754 defines the result of square roots and divisions, so every implementation finds the same cells.
    this.index += Math.max(1, Math.ceil((this.index + 1.5) * (65_536 / Math.sqrt(random + 1) - 1)))
  }
}

/** Returns a checksum that distinguishes a cell with a single item from one with several. */
function checkOf({ high, low }: Hash64): number {
  let mixed = Math.imul(low ^ 0x85eb_ca6b, 0xcc9e_2d51) ^ Math.imul((high << 13) | (high >>> 19), 0x1b87_3593)
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85eb_ca6b)
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35)
  return (mixed ^ (mixed >>> 16)) >>> 0
}

/** Sketch cells, stored as one typed array per field. */
class Cells {
  counts = new Int32Array(0)
  highs = new Uint32Array(0)
  lows = new Uint32Array(0)
  checks = new Uint32Array(0)

  get length(): number {
    return this.counts.length
  }

  grow(length: number): void {
    this.counts = grown(this.counts, new Int32Array(length))
    this.highs = grown(this.highs, new Uint32Array(length))
    this.lows = grown(this.lows, new Uint32Array(length))
    this.checks = grown(this.checks, new Uint32Array(length))
  }

  /** Adds an item to a cell, or takes it out: `sign` is 1 or -1. Sums are XORs, which are their own inverse. */
  toggle(index: number, item: Hash64, check: number, sign: number): void {
    this.counts[index] = (this.counts[index] as number) + sign
    this.highs[index] = (this.highs[index] as number) ^ item.high
    this.lows[index] = (this.lows[index] as number) ^ item.low
    this.checks[index] = (this.checks[index] as number) ^ check
  }

  cell(index: number): Cell {
    const sum = { high: this.highs[index] as number, low: this.lows[index] as number }
    return { count: this.counts[index] as number, sum, check: this.checks[index] as number }
  }
}

function grown<A extends Int32Array | Uint32Array>(old: A, grownArray: A): A {
  grownArray.set(old)
  return grownArray
}

export class Sketch {
  readonly #items: () => Iterable<Hash64>
  readonly #cells = new Cells()

  /** @param items returns the whole set. Called whenever additional cells must be computed. */
  constructor(items: () => Iterable<Hash64>) {
    this.#items = items
  }

  add(item: Hash64): void {
    this.#toggle(item, 1, 0)
  }

  remove(item: Hash64): void {
    this.#toggle(item, -1, 0)
  }

  /** @param from the first cell to change. */
  #toggle(item: Hash64, sign: number, from: number): void {
    const { length } = this.#cells
    if (length === 0) return
    const check = checkOf(item)
    const place = new Placement(item)
    for (; place.index < length; place.next())
      if (place.index >= from) this.#cells.toggle(place.index, item, check, sign)
  }

  cells(from: number, count: number): Cell[] {
    const known = this.#cells.length
    if (from + count > known) {
      this.#cells.grow(from + count)
      for (const item of this.#items()) this.#toggle(item, 1, known)
    }
    return Array.from({ length: count }, (_, i) => this.#cells.cell(from + i))
  }
}

interface Found {
  readonly item: Hash64
  readonly sign: number
  readonly check: number
  readonly place: Placement
}

/** The items that only one of two sets contains. */
export interface Difference {
  readonly mine: readonly Hash64[]
  readonly theirs: readonly Hash64[]
}

/** Consumes cells of a peer's sketch until the set difference can be decoded. */
export class SketchDecoder {
  readonly #own: Sketch
  readonly #cells = new Cells()
  readonly #mine: Hash64[] = []
  readonly #theirs: Hash64[] = []
  /** Items found so far. They have to be removed from later cells, too. */
  readonly #found: Found[] = []

  constructor(own: Sketch) {
    this.#own = own
  }

  get length(): number {
    return this.#cells.length
  }

  /** Adds cells and returns the difference once decoded. Forged cells yield nothing, or items that no node has. */
  take(cells: readonly Cell[]): Difference | undefined {
    const from = this.#cells.length
    this.#cells.grow(from + cells.length)
    const own = this.#own.cells(from, cells.length)
    cells.forEach(({ count, sum, check }, i) => {
      const mine = own[i] as Cell
      this.#cells.toggle(from + i, xor(sum, mine.sum), check ^ mine.check, count - mine.count)
    })
    for (const each of this.#found) this.#clear(each)
    this.#peel()
    return this.#isEmpty() ? { mine: this.#mine, theirs: this.#theirs } : undefined
  }

  #peel(): void {
    let foundMax = 4 * this.#cells.length
    for (let progress = true; progress && foundMax > 0;) {
      progress = false
      for (let i = 0; i < this.#cells.length && foundMax > 0; i += 1) {
        const sign = this.#cells.counts[i] as number
        if (sign !== 1 && sign !== -1) continue
        const { sum, check } = this.#cells.cell(i)
        if (checkOf(sum) !== check) continue
        const found: Found = { item: sum, sign, check, place: new Placement(sum) }
        this.#found.push(found)
        ;(sign === 1 ? this.#theirs : this.#mine).push(sum)
        this.#clear(found)
        progress = true
        foundMax -= 1
      }
    }
  }

  #clear({ item, sign, check, place }: Found): void {
    for (; place.index < this.#cells.length; place.next()) this.#cells.toggle(place.index, item, check, -sign)
  }

  #isEmpty(): boolean {
    const { counts, highs, lows, checks } = this.#cells
    return counts.every((count, i) => count === 0 && highs[i] === 0 && lows[i] === 0 && checks[i] === 0)
  }
}

function xor(a: Hash64, b: Hash64): Hash64 {
  return { high: (a.high ^ b.high) >>> 0, low: (a.low ^ b.low) >>> 0 }
}
