/** A set of small integers, one bit each. A million take 125 kB, and set operations process 32 at a time. */
export class Bitset {
  #words: Uint32Array

  constructor(size = 0) {
    this.#words = new Uint32Array(Math.ceil(size / 32))
  }

  /** Returns the set of all integers from 0 to `limit - 1`. */
  static below(limit: number): Bitset {
    const all = new Bitset(limit)
    all.#words.fill(-1)
    if (limit % 32 > 0) all.#words[all.#words.length - 1] = (1 << (limit % 32)) - 1
    return all
  }

  add(n: number): void {
    const at = n >>> 5
    if (at >= this.#words.length) this.#grow(at + 1)
    this.#words[at] = (this.#words[at] as number) | (1 << (n & 31))
  }

  /** Adds the first `count` numbers. */
  addAll(numbers: ArrayLike<number>, count: number = numbers.length): void {
    let words = this.#words
    for (let i = 0; i < count; i += 1) {
      const n = numbers[i] as number
      const at = n >>> 5
      if (at >= words.length) {
        this.#grow(at + 1)
        words = this.#words
      }
      words[at] = (words[at] as number) | (1 << (n & 31))
    }
  }

  /** Adds the index of every item in the range [`from`, `to`). Branchless, because the outcome is unpredictable. */
  addIndexesOf(items: Uint8Array | Uint16Array | Uint32Array, from: number, to: number): void {
    const last = Math.ceil(items.length / 32) - 1
    if (last >= this.#words.length) this.#grow(last + 1)
    for (let word = 0, i = 0; word <= last; word += 1) {
      const end = Math.min(i + 32, items.length)
      let bits = 0
      for (let bit = 0; i < end; i += 1, bit += 1) {
        const item = items[i] as number
        // Both differences are negative only if the item is in range, so the sign bit of their AND is the result.
        bits |= (((from - 1 - item) & (item - to)) >>> 31) << bit
      }
      this.#words[word]! |= bits
    }
  }

  /** Adds the members of a bitmap, given as 32-bit words. */
  addBits(bits: ArrayLike<number>): void {
    if (bits.length > this.#words.length) this.#grow(bits.length)
    const words = this.#words
    for (let i = 0; i < bits.length; i += 1) words[i] = (words[i] as number) | (bits[i] as number)
  }

  delete(n: number): void {
    const at = n >>> 5
    if (at < this.#words.length) this.#words[at] = (this.#words[at] as number) & ~(1 << (n & 31))
  }

  has(n: number): boolean {
    return (((this.#words[n >>> 5] ?? 0) >>> (n & 31)) & 1) === 1
  }

  /** Returns an empty set with the same capacity. */
  empty(): Bitset {
    return new Bitset(32 * this.#words.length)
  }

  copy(): Bitset {
    const copy = new Bitset()
    copy.#words = this.#words.slice()
    return copy
  }

  /** Keeps only numbers that are also in the other set. */
  intersect(other: Bitset): this {
    const [own, others] = [this.#words, other.#words]
    for (let i = 0; i < own.length; i += 1) own[i] = (own[i] as number) & (others[i] ?? 0)
    return this
  }

  unite(other: Bitset): this {
    if (other.#words.length > this.#words.length) this.#grow(other.#words.length)
    const [own, others] = [this.#words, other.#words]
    for (let i = 0; i < others.length; i += 1) own[i] = (own[i] as number) | (others[i] as number)
    return this
  }

  /** Removes every number that is also in `other`. */
  subtract(other: Bitset): this {
    const [own, others] = [this.#words, other.#words]
    const count = Math.min(own.length, others.length)
    for (let i = 0; i < count; i += 1) own[i] = (own[i] as number) & ~(others[i] as number)
    return this
  }

  get isEmpty(): boolean {
    for (const word of this.#words) if (word !== 0) return false
    return true
  }

  get count(): number {
    let count = 0
    for (const word of this.#words) count += ones(word)
    return count
  }

  /** Visits the numbers in ascending order. */
  each(visit: (n: number) => void): void {
    const words = this.#words
    for (let i = 0; i < words.length; i += 1) {
      for (let word = words[i] as number; word !== 0; word &= word - 1) visit(i * 32 + 31 - Math.clz32(word & -word))
    }
  }

  #grow(length: number): void {
    const words = new Uint32Array(Math.max(length, 2 * this.#words.length))
    words.set(this.#words)
    this.#words = words
  }
}

/** The number of set bits in a word (Warren, "Hacker's Delight", 5-1). */
function ones(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555)
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24
}
