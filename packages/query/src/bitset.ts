/** A set stays a list up to this many members. */
const FEW_MAX = 64
const NO_WORDS = new Int32Array(0)

/**
 * A set of small integers, one bit each. A million take 125 kB, and set operations process 32 at a time. A set starts
 * as a short list, so that a term with few matches costs the same in a table of any size.
 */
export class Bitset {
  /** The members, until the set becomes a bitmap. */
  #few: number[] | undefined = []
  #words = NO_WORDS
  /** The number of words to allocate for the bitmap. */
  readonly #capacity: number

  constructor(size = 0) {
    this.#capacity = Math.ceil(size / 32)
  }

  /** Returns the set of all integers from 0 to `limit - 1`. */
  static below(limit: number): Bitset {
    const all = new Bitset(limit)
    const words = all.#bitmap().fill(-1)
    if (limit % 32 > 0) words[words.length - 1] = (1 << (limit % 32)) - 1
    return all
  }

  add(n: number): void {
    const few = this.#few
    if (few === undefined || few.length >= FEW_MAX) this.#bitmap((n >>> 5) + 1)[n >>> 5]! |= 1 << (n & 31)
    else if (!few.includes(n)) few.push(n)
  }

  /** Adds the numbers at the positions [`from`, `to`). */
  addAll(numbers: ArrayLike<number>, from = 0, to: number = numbers.length): void {
    if (to - from <= FEW_MAX) {
      for (let i = from; i < to; i += 1) this.add(numbers[i] as number)
      return
    }
    let words = this.#bitmap()
    for (let i = from; i < to; i += 1) {
      const n = numbers[i] as number
      const at = n >>> 5
      if (at >= words.length) words = this.#bitmap(at + 1)
      words[at]! |= 1 << (n & 31)
    }
  }

  /**
   * Adds `offset`, a multiple of 32, plus the index of every item in the range [`from`, `to`). Branchless, because the
   * outcome is unpredictable.
   */
  addIndexesOf(items: Uint8Array | Uint16Array | Uint32Array, from: number, to: number, offset: number): void {
    const words = this.#bitmap(Math.ceil((offset + items.length) / 32))
    for (let word = offset >>> 5, i = 0; i < items.length; word += 1) {
      const end = Math.min(i + 32, items.length)
      let bits = 0
      for (let bit = 0; i < end; i += 1, bit += 1) {
        const item = items[i] as number
        // Both differences are negative only if the item is in range, so the sign bit of their AND is the result.
        bits |= (((from - 1 - item) & (item - to)) >>> 31) << bit
      }
      words[word]! |= bits
    }
  }

  /** Adds the members of a bitmap, given as 32-bit words, each increased by `offset`, a multiple of 32. */
  addBits(bits: ArrayLike<number>, offset = 0): void {
    const first = offset >>> 5
    const wasEmpty = this.#few?.length === 0
    const words = this.#bitmap(first + bits.length)
    if (wasEmpty) words.set(bits, first)
    else for (let i = 0; i < bits.length; i += 1) words[first + i]! |= bits[i] as number
  }

  /** Adds the members of `included` that are not in `excluded`. */
  addDifference(included: Bitset, excluded: Bitset): void {
    const plus = included.#bitmap()
    const minus = excluded.#bitmap(plus.length)
    const own = this.#bitmap(plus.length)
    for (let i = 0; i < plus.length; i += 1) own[i]! |= (plus[i] as number) & ~(minus[i] as number)
  }

  delete(n: number): void {
    const words = this.#bitmap()
    if (n >>> 5 < words.length) words[n >>> 5]! &= ~(1 << (n & 31))
  }

  has(n: number): boolean {
    return this.#few?.includes(n) ?? isSet(this.#words, n)
  }

  /** Returns the first position in `list` that holds a member, going from `from` in the direction of `step`, or -1. */
  findIn(list: ArrayLike<number>, from: number, step: 1 | -1): number {
    const words = this.#bitmap()
    const { length } = list
    for (let i = from; i >= 0 && i < length; i += step) if (isSet(words, list[i] as number)) return i
    return -1
  }

  /** Returns an empty set with the same capacity. */
  empty(): Bitset {
    return new Bitset(32 * Math.max(this.#capacity, this.#words.length))
  }

  copy(): Bitset {
    return this.empty().unite(this)
  }

  /** Keeps only numbers that are also in the other set. */
  intersect(other: Bitset): this {
    const few = this.#few?.filter((n) => other.has(n)) ?? other.#few?.filter((n) => this.has(n))
    if (few !== undefined) {
      this.#few = few
      this.#words = NO_WORDS
      return this
    }
    const own = this.#words
    const others = other.#words
    const count = Math.min(own.length, others.length)
    for (let i = 0; i < count; i += 1) own[i]! &= others[i] as number
    if (count < own.length) own.fill(0, count)
    return this
  }

  /** Adds the members of `other`, each increased by `offset`, a multiple of 32. */
  unite(other: Bitset, offset = 0): this {
    if (other.#few === undefined) this.addBits(other.#words, offset)
    else for (const n of other.#few) this.add(offset + n)
    return this
  }

  /** Removes every number that is also in `other`. */
  subtract(other: Bitset): this {
    if (this.#few !== undefined) this.#few = this.#few.filter((n) => !other.has(n))
    else for (const n of other.#few ?? []) this.delete(n)
    const own = this.#words
    const others = other.#words
    const count = Math.min(own.length, others.length)
    for (let i = 0; i < count; i += 1) own[i]! &= ~(others[i] as number)
    return this
  }

  get isEmpty(): boolean {
    return !this.hasMoreThan(0)
  }

  get size(): number {
    return this.#words.reduce((sum, word) => sum + ones(word), this.#few?.length ?? 0)
  }

  hasMoreThan(max: number): boolean {
    const words = this.#words
    let count = this.#few?.length ?? 0
    for (let i = 0; i < words.length && count <= max; i += 1) if (words[i] !== 0) count += ones(words[i] as number)
    return count > max
  }

  /** Visits the numbers in no particular order. */
  each(visit: (n: number) => void): void {
    for (const n of this.#few ?? []) visit(n)
    const words = this.#words
    for (let i = 0; i < words.length; i += 1) {
      for (let word = words[i] as number; word !== 0; word &= word - 1) visit(i * 32 + 31 - Math.clz32(word & -word))
    }
  }

  /** Makes the set a bitmap of at least `length` words, and returns them. */
  #bitmap(length = 0): Int32Array {
    const few = this.#few
    const before = this.#words
    if (few === undefined && length <= before.length) return before
    this.#few = undefined
    this.#words = new Int32Array(Math.max(length, this.#capacity, 2 * before.length))
    if (few === undefined) this.#words.set(before)
    else for (const n of few) this.add(n)
    return this.#words
  }
}

function isSet(words: Int32Array, n: number): boolean {
  return n >>> 5 < words.length && ((words[n >>> 5] as number) & (1 << (n & 31))) !== 0
}

/** The number of set bits in a word (Warren, "Hacker's Delight", 5-1). */
export function ones(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555)
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24
}
