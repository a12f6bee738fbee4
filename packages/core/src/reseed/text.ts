/** Pairs the characters of a seeded text with stored ones, by lines and then by words. */

import { isSeedActor } from '../causality/reserved-actors.ts'
import { gapsOf } from '../diff/gaps.ts'
import { commonPairs, type Pair } from '../diff/sequence.ts'
import { wordChanges } from '../diff/words.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import type { Text } from '../types/text.ts'
import type { Grafting, Versions } from './grafting.ts'
import { isSeeded } from './names.ts'

interface Line {
  /** The position of the line feed before the line; -1 for the first. */
  readonly marker: number
  readonly text: string
  readonly end: number
}

/** Positions from `from` up to, but not including, `end`. */
export type Range = readonly [from: number, end: number]

/** What a rich text adds to a passage that is grafted. */
export interface Formatting {
  contentOf(passage: Range): unknown
  /** Formats a passage that has been inserted at `at`. */
  write(passage: Range, at: number): void
}

/** The number of stored lines among which the counterpart of a changed line is sought. */
const CANDIDATES_MAX = 50

function linesOf(text: Target): Line[] {
  let end = -1
  return `${text.toJSON()}`.split('\n').map((line) => {
    const marker = end
    end += 1 + line.length
    return { marker, text: line, end }
  })
}

const areSimilar = (a: Line, b: Line): boolean =>
  !a.text || b.text.includes(a.text) || wordChanges(a.text, b.text).every(({ count }) => count < a.text.length)

/** Pairs lines that lie between equal lines: in order if there are equally many, and otherwise by common words. */
function pairChanged(own: readonly Line[], stored: readonly Line[]): Pair[] {
  if (own.length === stored.length) return own.map((_, i) => [i, i])
  let next = 0
  return own.flatMap((line, i): Pair[] => {
    const skipped = stored.slice(next, next + CANDIDATES_MAX).findIndex((other) => areSimilar(line, other))
    next += skipped + 1
    return skipped < 0 ? [] : [[i, next - 1]]
  })
}

function pairLines(own: readonly Line[], stored: readonly Line[]): Pair[] {
  // Empty lines all look alike, so they are paired by their position.
  const equal = commonPairs(
    own.map(({ text }) => text || '\n'),
    stored.map(({ text }) => text),
  )
  const pairs = [...gapsOf(own, stored, equal)].flatMap(({ a, b, start, next }) => [
    ...pairChanged(a, b).map(([i, k]): Pair => [start[0] + i, start[1] + k]),
    ...(next ? [next] : []),
  ])
  return pairs[0]?.includes(0) ? pairs : [[0, 0], ...pairs]
}

/** Returns the position of each character that a seed wrote, in order; -1 for those that have been deleted. */
function seededPositions(text: Target): number[] {
  const positions: number[] = []
  let at = 0
  ;(text as unknown as Text).units.sequence.forEachRun((actor, _, count, isDeleted) => {
    const isOfSeed = isSeedActor(text[$.place].site.actors.id(actor))
    for (let i = 0; isOfSeed && i < count; i += 1) positions.push(isDeleted ? -1 : at + i)
    if (!isDeleted) at += count
  })
  return positions
}

export class TextComparison {
  /** The positions of the paired characters, in ascending order. */
  readonly characters: Pair[] = []
  /** The markers of the paired lines. */
  readonly lines: Pair[] = []
  readonly #grafting: Grafting
  readonly #formatting: Formatting | undefined
  readonly #stored: Target
  readonly #text: string
  readonly #ownIds: readonly string[]
  readonly #storedIds: readonly string[]
  readonly #kept: ReadonlySet<string>
  /** The first character of each insertion, by the position in the seed at which it was made. */
  readonly #typed = new Map<number, string | undefined>()

  constructor({ own, edited = own, stored }: Versions, grafting: Grafting, formatting?: Formatting) {
    this.#grafting = grafting
    this.#formatting = formatting
    this.#stored = stored
    this.#text = `${own.toJSON()}`
    this.#ownIds = own.ids()
    this.#storedIds = stored.ids()
    this.#kept = new Set(edited.ids())
    this.#findTyping(`${edited.toJSON()}`)
    const [lines, others] = [linesOf(own), linesOf(stored)]
    if (this.#pairInOrder(own, lines)) return
    for (const { a, start, next } of gapsOf(lines, others, pairLines(lines, others))) {
      if (a[0]) this.#offerLines([a[0].marker, (a.at(-1) as Line).end], others[start[1] - 1])
      if (next) this.#compareLine(lines[next[0]] as Line, others[next[1]] as Line)
    }
  }

  /** Pairs the characters exactly if both seeds wrote this text alike, and the edited lines still exist. */
  #pairInOrder(own: Target, lines: readonly Line[]): boolean {
    const [positions, others, content] = [
      seededPositions(own),
      seededPositions(this.#stored),
      `${this.#stored.toJSON()}`,
    ]
    const pairs = others.map((at, i): Pair => [positions[i] ?? -1, at]).filter(([, at]) => at >= 0)
    if (positions.length !== others.length || pairs.some(([a, b]) => this.#text[a] !== content[b])) return false
    const markers = new Map([[-1, -1], ...pairs.filter(([, at]) => content[at] === '\n')])
    if (lines.some(({ marker, end }) => !markers.has(marker) && this.#isTypedIn([marker + 1, end]))) return false
    for (const pair of markers) this.lines.push(pair)
    for (const pair of pairs) this.#pair(...pair)
    return true
  }

  #findTyping(edited: string): void {
    const positions = new Map(this.#ownIds.map((id, at) => [id, at]))
    let next = 0
    for (const [i, id] of [...this.#kept].entries()) {
      const at = positions.get(id)
      if (at !== undefined) next = at + 1
      else if (!this.#typed.has(next)) this.#typed.set(next, edited[i])
    }
  }

  /** Whether text was typed in a range or at its ends. A new line after it does not count. */
  #isTypedIn([from, end]: Range): boolean {
    for (let at = from; at < end; at += 1) if (this.#typed.has(at)) return true
    return (this.#typed.get(end) ?? '\n') !== '\n'
  }

  /** @param isSure whether the whole line is equal, without which a migrated text may be what a person has written. */
  #pair(own: number, stored: number, isSure = false): void {
    const [id, other] = [this.#ownIds[own], this.#storedIds[stored]]
    // A deletion must not reach what a person has typed.
    if (!id || !other || !(this.#kept.has(id) || (isSure ? this.#grafting.names.isMade : isSeeded)(other))) return
    this.characters.push([own, stored])
    this.#grafting.again.ids.pair([id], [other])
  }

  #compareLine(own: Line, stored: Line): void {
    this.lines.push([own.marker, stored.marker])
    let [next, shift] = [own.marker, stored.marker - own.marker]
    const pairUntil = (end: number): void => {
      for (; next < end; next += 1) this.#pair(next, next + shift, own.text === stored.text)
    }
    for (const { at, count, inserted } of wordChanges(own.text, stored.text)) {
      pairUntil(own.marker + 1 + at)
      if (count > 0) this.#compareWords([next, next + count], next + shift, inserted)
      next += count
      shift += inserted.length - count
    }
    pairUntil(own.end)
  }

  /** Handles words in whose place the stored text has `other`, at position `at`. */
  #compareWords(words: Range, at: number, other: string): void {
    const [from, end] = words
    const text = this.#text.slice(from, end)
    const seeded = Array.from({ length: other.length }, (_, i) => at + i).filter((k) =>
      isSeeded(`${this.#storedIds[k]}`),
    )
    let last = -1
    const offsets = seeded.map((k) => {
      last = text.indexOf(other[k - at] as string, last + 1)
      return last
    })
    // If the seeded characters are what edits have left of the same words, the seeds agree.
    if (!offsets.includes(-1)) {
      for (const [i, k] of seeded.entries()) this.#pair(from + (offsets[i] as number), k)
      return
    }
    this.#grafting.offer({
      isEdited: this.#isTypedIn(words) || this.#ownIds.slice(from, end).some((id) => !this.#kept.has(id)),
      write: () => {
        this.#insert(words, this.#storedIds[seeded.at(-1) as number])
        for (const k of seeded) this.#stored.deleteById(this.#storedIds[k] as string)
      },
    })
  }

  #offerLines([marker, end]: Range, previous: Line | undefined): void {
    // Lines at the top have no marker of their own, and bring that of the next line.
    const passage: Range = previous ? [marker, end] : [0, end + 1]
    this.#grafting.offer({
      isEdited: this.#isTypedIn([marker + 1, end]),
      content: this.#formatting?.contentOf([marker, end + 1]),
      write: () => {
        const stored = this.#stored
        const following = previous && this.#storedIds[previous.end]
        const at = !previous
          ? 0
          : following
            ? (this.#grafting.again.ids.indexIn(stored, following) as number)
            : stored.length
        this.#insert(passage, at > 0 ? stored.idAt(at - 1) : undefined)
        this.#formatting?.write([marker, passage[1]], previous ? at : -1)
      },
    })
  }

  #insert([from, end]: Range, after: string | undefined): void {
    const made = this.#stored.insertAfter(after, this.#text.slice(from, end))
    this.#grafting.again.ids.pair(this.#ownIds.slice(from, end), made)
  }
}
