/** The words of all parts in one order. A word appears once for each part that has it. */
import { firstWhere } from '@joinery/core/internal'
import { Bitset } from '../bitset.ts'
import { firstFrom } from '../packed/span.ts'
import { FREQUENT_SHARE } from '../packed/word-list.ts'
import { mergeRuns, STEP, type Steps } from './merge-runs.ts'
import { Numbering } from './numbering.ts'

export class WordIndex {
  readonly #entries: Numbering
  readonly #words: Numbering
  readonly #sorted: Uint32Array
  /** The entries with each frequent word, and the position of the next word, by the word's first position. */
  readonly #frequent = new Map<number, { readonly bits: Bitset; readonly to: number }>()

  private constructor(entries: Numbering, words: Numbering, sorted: Uint32Array) {
    this.#entries = entries
    this.#words = words
    this.#sorted = sorted
  }

  static *build(entries: Numbering): Steps<WordIndex> {
    const parts = entries.members.map(({ part }) => part)
    const words = new Numbering(parts, (part) => part.words.texts.length)
    const runs = words.members.map(({ part, offset }) => {
      const { texts } = part.words
      return { offset, length: texts.length, keyOf: (i: number) => texts.at(i) }
    })
    const index = new WordIndex(entries, words, yield* mergeRuns(runs, (a, b) => a.key < b.key))
    yield* index.#findFrequent()
    return index
  }

  *#findFrequent(): Steps<void> {
    const { limit } = this.#entries
    for (let from = 0, to = 0; from < this.#sorted.length; from = to) {
      const word = this.#wordAt(from)
      let count = 0
      for (; to < this.#sorted.length && this.#wordAt(to) === word; to += 1) {
        count += this.#countAt(to)
        if (to % STEP === 0) yield
      }
      if (count <= limit * FREQUENT_SHARE) continue
      const bits = new Bitset(limit)
      for (let at = from; at < to; at += 1) this.#collectAt(at, bits)
      this.#frequent.set(from, { bits, to })
    }
  }

  /** Adds the entries with the words from `first` on, for as long as `accepts` holds. */
  collect(first: string, accepts: (word: string) => boolean, into: Bitset): void {
    const { length } = this.#sorted
    const from = firstWhere(length, (i) => this.#wordAt(i) >= first)
    const to = firstFrom(from, length, (i) => !accepts(this.#wordAt(i)))
    for (let at = from; at < to;) {
      const frequent = this.#frequent.get(at)
      if (frequent === undefined) this.#collectAt(at, into)
      else into.unite(frequent.bits)
      at = frequent?.to ?? at + 1
    }
  }

  #wordAt(at: number): string {
    const n = this.#sorted[at] as number
    const { part, offset } = this.#words.ownerOf(n)
    return part.words.texts.at(n - offset)
  }

  #countAt(at: number): number {
    const n = this.#sorted[at] as number
    const { part, offset } = this.#words.ownerOf(n)
    return part.words.countAt(n - offset)
  }

  #collectAt(at: number, into: Bitset): void {
    const n = this.#sorted[at] as number
    const { part, offset, index } = this.#words.ownerOf(n)
    part.words.collectAt(n - offset, into, this.#entries.members[index]?.offset)
  }
}
