/** The sorted inverted index of a packed part. Frequent words use bitmaps, which are smaller and faster than lists. */
import { firstWhere } from '@joinery/core/internal'
import { type Bitset, ones } from '../bitset.ts'
import type { Numbers, PackReader, PackWriter, Texts } from './sections.ts'

/** Words in more than this fraction of entries use a bitmap (1 bit per entry), not a list (16 bits per match). */
export const FREQUENT_SHARE: number = 1 / 16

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
  readonly texts: Texts
  readonly #ends: Numbers
  readonly #entries: Numbers
  readonly #bits = new Map<number, Numbers>()

  constructor(reader: PackReader) {
    this.texts = reader.texts()
    this.#ends = reader.numbers()
    this.#entries = reader.numbers()
    const frequent = reader.numbers()
    const bits = reader.numbers()
    const length = bits.length / frequent.length
    for (const [i, word] of frequent.entries()) this.#bits.set(word, bits.subarray(i * length, (i + 1) * length))
  }

  collect(word: string, into: Bitset): void {
    const at = this.#find(word)
    if (at < this.texts.length && this.texts.at(at) === word) this.collectAt(at, into)
  }

  collectPrefix(prefix: string, into: Bitset): void {
    for (let at = this.#find(prefix); at < this.texts.length && this.texts.at(at).startsWith(prefix); at += 1) {
      this.collectAt(at, into)
    }
  }

  /** Adds the entries that contain the word at index `at` to `into`, with `offset` added to their numbers. */
  collectAt(at: number, into: Bitset, offset = 0): void {
    const from = this.#ends[at] as number
    const to = this.#ends[at + 1] as number
    // Only a frequent word has an empty list.
    if (from === to) into.addBits(this.#bits.get(at) as Numbers, offset)
    for (let i = from; i < to; i += 1) into.add(offset + (this.#entries[i] as number))
  }

  /** Returns the number of entries that contain the word at index `at`. */
  countAt(at: number): number {
    let count = (this.#ends[at + 1] as number) - (this.#ends[at] as number)
    if (count === 0) for (const bits of this.#bits.get(at) as Numbers) count += ones(bits)
    return count
  }

  /** Returns the index of the first word that is greater than or equal to `word`. */
  #find(word: string): number {
    return firstWhere(this.texts.length, (i) => this.texts.at(i) >= word)
  }
}
