/** The four versions of a text in a merge, and the mappings between their character indices. */

import type { Block, PlacedBlock, RichText } from '@joinery/core'
import { arrangedView } from '@joinery/core/internal'
import type { Alignment } from './align.ts'
import { alignShown } from './align-shown.ts'
import { alignStructure } from './align-structure.ts'
import { emptyCells } from './empty-cells.ts'
import { FlatText, type Line, NONE, range } from './flat-text.ts'
import { idsOf } from './identified.ts'

export class Versions {
  /** The stored text at the time the request's author read it. */
  readonly base: FlatText<PlacedBlock>
  /** The text that the client received: the part of `base` that the requested format can express. */
  readonly shown: FlatText
  /** The text sent in the request. */
  readonly sent: FlatText
  /** The stored text now, including concurrent edits. */
  readonly current: FlatText<PlacedBlock>
  readonly #edit: Alignment
  readonly #shownInBase: Int32Array
  readonly #baseInCurrent: Int32Array
  readonly #currentInShown: Int32Array
  /** The indices of the block markers in `current` that also exist in `base`. */
  readonly #old: ReadonlySet<number>

  /** @param base undefined if the text did not exist when the author read the document. */
  constructor(base: RichText | undefined, shown: readonly Block[], sent: readonly Block[], current: RichText) {
    this.current = new FlatText(current.blocks())
    this.base = base === current ? this.current : new FlatText(base ? shownBlocks(base) : [])
    this.shown = new FlatText(shown)
    this.sent = new FlatText(sent)
    this.#shownInBase = alignShown(this.base, this.shown)
    this.#edit = alignStructure(this.shown, this.sent, {
      keepsSpace: (unit) => this.isAfterHidden(unit) || this.isAfterHidden(unit + 1),
    })
    this.#baseInCurrent =
      base === current || base === undefined
        ? new Int32Array(range(0, this.base.length))
        : matchIds(idsOf(base, this.base), idsOf(current, this.current))
    keepPlaces(this.#baseInCurrent, emptyCells(this.base, this.current))
    this.#old = new Set(this.base.lines.map(({ start }) => this.baseInCurrent(start)))
    this.#currentInShown = new Int32Array(this.current.length).fill(NONE)
    for (let unit = 0; unit < this.shown.length; unit += 1) {
      if (this.shownInCurrent(unit) !== NONE) this.#currentInShown[this.shownInCurrent(unit)] = unit
    }
  }

  /** Whether rendering omitted content of `base` just before this index of `shown`. */
  isAfterHidden(unit: number): boolean {
    return this.shownInBase(unit) > this.shownInBase(unit - 1) + 1
  }

  /** Whether the request has moved a line of `sent`. */
  isMoved(line: Line): boolean {
    return this.#edit.moved.has(line)
  }

  /** Whether a line of `current` was added after the author read the text. */
  isAdded(line: Line): boolean {
    return !this.#old.has(line.start)
  }

  sentInShown(unit: number): number {
    return this.#edit.origins[unit] ?? NONE
  }

  shownInBase(unit: number): number {
    return this.#shownInBase[unit] ?? NONE
  }

  baseInCurrent(unit: number): number {
    return this.#baseInCurrent[unit] ?? NONE
  }

  currentInShown(unit: number): number {
    return this.#currentInShown[unit] ?? NONE
  }

  shownInCurrent(unit: number): number {
    return this.baseInCurrent(this.shownInBase(unit))
  }
}

/** Returns the blocks as the author read them. Empty cells that are not stored have position -1. */
function shownBlocks(text: RichText): PlacedBlock[] {
  const view = arrangedView(text)
  return view.slice(0, view.versions.length).map((block) => ({ from: -1, to: -1, ...block }))
}

function matchIds(before: readonly string[], after: readonly string[]): Int32Array {
  const units = new Map(after.map((id, unit) => [id, unit]))
  return Int32Array.from(before, (id) => units.get(id) ?? NONE)
}

/** Matches each empty table cell with the cell now in its position, replacing any conflicting match. */
function keepPlaces(matched: Int32Array, successors: ReadonlyMap<Line, Line | undefined>): void {
  const taken = new Set(Array.from(successors.values(), (line) => line?.start))
  for (let unit = 0; unit < matched.length; unit += 1) if (taken.has(matched[unit])) matched[unit] = NONE
  for (const [{ start, end }, successor] of successors) {
    if (matched.subarray(start + 1, end).every((unit) => unit === NONE)) matched[start] = successor?.start ?? NONE
  }
}
