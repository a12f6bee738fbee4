/** The sorted inverted index of a packed part. Frequent words use bitmaps, which are smaller and faster than lists. */
import { firstWhere } from '@joinery/core/internal'
import type { Bitset } from '../bitset.ts'
import type { Numbers, PackReader, PackWriter, Texts } from './sections.ts'

/** Words in more than this fraction of entries use a bitmap (1 bit per entry), not a list (16 bits per match). */
const FREQUENT_SHARE = 1 / 16

/** Writes the word index. `entriesOf` maps words to ascending entry numbers; `count` is the number of entries. */
export function writeWords(writer: PackWriter, entriesOf: ReadonlyMap<string, readonly number[]>, count: number): void {
  const words = [...entriesOf.keys()].sort()
  const ends = [0]
  const entries: number[] = []
  const frequent: number[] = []
  const bits: number[] = []
  for (const [i, word] of words.entries()) {
    const found = entriesOf.get(word) as readonly number[]
    if (found.length > count * FREQUENT_SHARE) {
      frequent.push(i)
      for (const each of bitsOf(found, count)) bits.push(each)
    } else for (const entry of found) entries.push(entry)
    ends.push(entries.length)
  }
  writer.texts(words)
  writer.numbers(ends)
  writer.numbers(entries)
  writer.numbers(frequent)
  writer.numbers(bits)
}

function bitsOf(entries: readonly number[], count: number): Uint32Array {
  const bits = new Uint32Array(Math.ceil(count / 32))
  for (const entry of entries) bits[entry >>> 5]! |= 1 << (entry & 31)
  return bits
}

export class WordList {
  readonly #words: Texts
  readonly #ends: Numbers
  readonly #entries: Numbers
  readonly #bits = new Map<number, Numbers>()

  constructor(reader: PackReader) {
    this.#words = reader.texts()
    this.#ends = reader.numbers()
    this.#entries = reader.numbers()
    const frequent = reader.numbers()
    const bits = reader.numbers()
    const length = bits.length / frequent.length
    for (const [i, word] of frequent.entries()) this.#bits.set(word, bits.subarray(i * length, (i + 1) * length))
  }

  collect(word: string, into: Bitset): void {
    const at = this.#find(word)
    if (at < this.#words.length && this.#words.at(at) === word) this.#collect(at, at + 1, into)
  }

  collectPrefix(prefix: string, into: Bitset): void {
    const from = this.#find(prefix)
    let to = from
    while (to < this.#words.length && this.#words.at(to).startsWith(prefix)) to += 1
    this.#collect(from, to, into)
  }

  #collect(from: number, to: number, into: Bitset): void {
    into.addAll(this.#entries.subarray(this.#ends[from], this.#ends[to]))
    for (const [word, bits] of this.#bits) if (word >= from && word < to) into.addBits(bits)
  }

  /** Returns the index of the first word that is greater than or equal to `word`. */
  #find(word: string): number {
    return firstWhere(this.#words.length, (i) => this.#words.at(i) >= word)
  }
}
