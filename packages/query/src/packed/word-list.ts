/** The sorted inverted index of a packed part. Frequent words use bitmaps, which are smaller and faster than lists. */
import { firstWhere } from '@joinery/core/internal'
import { type Bitset, ones } from '../bitset.ts'
import type { Numbers, PackReader, PackWriter, Texts } from './sections.ts'

/** Words in more than this fraction of entries use a bitmap (1 bit per entry), not a list (16 bits per match). */
export const FREQUENT_SHARE: number = 1 / 16

/** Collects the words of entries. With an array per word, garbage collection would take most of the time. */
export class WordWriter {
  /** Words are numbered as they first occur. */
  readonly #numbers = new Map<string, number>()
  /** The word numbers of all entries in a row, and where each entry's end. */
  #occurrences = new Uint32Array(1_024)
  readonly #ends: number[] = []

  /** Adds the next entry. */
  add(words: ReadonlySet<string>): void {
    let end = this.#ends.at(-1) ?? 0
    if (end + words.size > this.#occurrences.length) {
      const grown = new Uint32Array(2 * (end + words.size))
      grown.set(this.#occurrences)
      this.#occurrences = grown
    }
    for (const word of words) {
      const number = this.#numbers.get(word) ?? this.#numbers.size
      if (number === this.#numbers.size) this.#numbers.set(word, number)
      this.#occurrences[end] = number
      end += 1
    }
    this.#ends.push(end)
  }

  write(writer: PackWriter): void {
    const words = [...this.#numbers.keys()].sort()
    const count = this.#ends.length
    const { starts, entries } = this.#byWord()
    const ends = new Uint32Array(words.length + 1)
    const listed = new Uint32Array(entries.length)
    const frequent: number[] = []
    const bits: number[] = []
    let end = 0
    for (let i = 0; i < words.length; i += 1) {
      const number = this.#numbers.get(words[i] as string) as number
      const from = starts[number] as number
      const to = starts[number + 1] as number
      if (to - from > count * FREQUENT_SHARE) {
        frequent.push(i)
        for (const each of bitsOf(entries.subarray(from, to), count)) bits.push(each)
      } else for (let at = from; at < to; at += 1, end += 1) listed[end] = entries[at] as number
      ends[i + 1] = end
    }
    writer.texts(words)
    writer.numbers(ends)
    writer.numbers(listed.subarray(0, end))
    writer.numbers(frequent)
    writer.numbers(bits)
  }

  /** A counting sort. The entries with word `n` ascend from `starts[n]` to `starts[n + 1]`. */
  #byWord(): { readonly starts: Uint32Array; readonly entries: Uint32Array } {
    const occurrences = this.#occurrences
    const starts = new Uint32Array(this.#numbers.size + 1)
    const entries = new Uint32Array(this.#ends.at(-1) ?? 0)
    for (let at = 0; at < entries.length; at += 1) starts[occurrences[at] as number]! += 1
    for (let n = 1; n < starts.length; n += 1) starts[n]! += starts[n - 1] as number
    for (let entry = this.#ends.length - 1, at = entries.length - 1; entry >= 0; entry -= 1) {
      for (const first = this.#ends[entry - 1] ?? 0; at >= first; at -= 1) {
        const number = occurrences[at] as number
        starts[number]! -= 1
        entries[starts[number] as number] = entry
      }
    }
    return { starts, entries }
  }
}

function bitsOf(entries: Uint32Array, count: number): Uint32Array {
  const bits = new Uint32Array(Math.ceil(count / 32))
  for (const entry of entries) bits[entry >>> 5]! |= 1 << (entry & 31)
  return bits
}

export class WordList {
  readonly texts: Texts
  readonly #ends: Numbers
  readonly #entries: Numbers
  /** The indexes of the frequent words, and their bitmaps in a row. */
  readonly #frequent: Numbers
  readonly #bits: Numbers

  constructor(reader: PackReader) {
    this.texts = reader.texts()
    this.#ends = reader.numbers()
    this.#entries = reader.numbers()
    this.#frequent = reader.numbers()
    this.#bits = reader.numbers()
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
    if (from === to) into.addBits(this.#bitsAt(at), offset)
    for (let i = from; i < to; i += 1) into.add(offset + (this.#entries[i] as number))
  }

  /** Returns the number of entries that contain the word at index `at`. */
  countAt(at: number): number {
    let count = (this.#ends[at + 1] as number) - (this.#ends[at] as number)
    if (count === 0) for (const bits of this.#bitsAt(at)) count += ones(bits)
    return count
  }

  #bitsAt(at: number): Numbers {
    const frequent = this.#frequent
    const length = this.#bits.length / frequent.length
    const from = length * firstWhere(frequent.length, (i) => (frequent[i] as number) >= at)
    return this.#bits.subarray(from, from + length)
  }

  /** Returns the index of the first word that is greater than or equal to `word`. */
  #find(word: string): number {
    return firstWhere(this.texts.length, (i) => this.texts.at(i) >= word)
  }
}
