/**
 * Keeps the visibility of a text's separators up to date. Merging and undo show or hide them. Any other local edit must
 * give exactly the text that its author asked for, so it pins or removes the separators that would change.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { TextContent } from '../containers/text-content.ts'
import { needsSpace } from '../diff/words.ts'
import { isOwn } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { sees } from '../kernel/seen.ts'
import { hiddenAt, unitAt } from '../rich/units.ts'
import { showElements } from './elements.ts'
import {
  AUTOMATIC,
  addChild,
  kindOf,
  type Pairs,
  PINNED,
  REMOVED,
  raiseState,
  separatorsAfter,
  shownAmong,
} from './separators.ts'

export class Spacing {
  readonly #text: TextContent
  readonly #pairs: Pairs = new Map()
  readonly #onWrite: () => void
  /** Separators whose surroundings have changed. */
  readonly #stale = new Set<number>()
  #activity: 'editing' | 'merging' | 'refreshing' = 'editing'

  /** @param onWrite called when tombstones are added to the change in progress. */
  constructor(text: TextContent, onWrite: () => void) {
    this.#text = text
    this.#onWrite = onWrite
  }

  has(unit: number): boolean {
    return this.#pairs.has(unit)
  }

  /** Returns the separators at a position, shown or not. */
  at(position: number): number[] {
    const [start] = this.#around(position)
    return separatorsAfter(this.#pairs, this.#text[$.sequence], start > 0 ? unitAt(this.#text, start - 1) : undefined)
  }

  /** Whether the first separator at a position is an opening one. */
  opensAt(position: number): boolean {
    const [first = 0] = this.at(position)
    return this.#pairs.get(first) === first - 1
  }

  /** Inserts a pair after a unit, or at the start. Returns its opening separator. */
  addPair(behind: number | undefined): number {
    return this.#add(behind, 'closing') + 1
  }

  /**
   * Call before deleting a range. Leaves a single separator in place of each space beside another user's replacement,
   * because undoing that restores a word without separators.
   */
  replaceSpaces(position: number, count: number): void {
    const text = this.#text
    const hasForeign = (at: number): boolean => this.at(at).some((each) => this.#pairs.get(each) && !isOwn(text, each))
    for (const { index } of text.slice(position, position + count).matchAll(/ /g)) {
      const at = position + index
      if (this.has(unitAt(text, at)) || !(hasForeign(at) || hasForeign(at + 1))) continue
      this.#add([...hiddenAt(text, at)].at(-1)?.[1] ?? (at > 0 ? unitAt(text, at - 1) : undefined), 'single')
    }
  }

  #add(behind: number | undefined, kind: 'closing' | 'single'): number {
    const text = this.#text
    const { site } = text[$.place]
    const unit = site.dots(1)
    text[$.sequence].delete(text[$.insertSlotsBehind](behind, unit, 1), 1, () => {})
    if (kind === 'single') addChild(site, text[$.sequence], unit, 2)
    this.raise(unit, AUTOMATIC)
    this.#note(unit)
    return unit
  }

  #note(unit: number): void {
    const kind = kindOf(this.#text[$.sequence], unit)
    if (kind === 'closing') this.#pairs.set(unit, unit + 1).set(unit + 1, unit)
    else if (kind === 'single') this.#pairs.set(unit, undefined)
  }

  raise(separator: number, state: number): void {
    raiseState(this.#text[$.place].site, this.#text[$.sequence], separator, state)
    this.#onWrite()
  }

  /** Takes note of received units that may be new separators, or have a new state. */
  receive(units: Iterable<number>): void {
    for (const unit of units) {
      this.#note(unit)
      if (this.has(unit)) this.#stale.add(unit).add(this.#pairs.get(unit) ?? unit)
    }
    this.refresh()
  }

  /** Runs a merge or an undo. Call `refresh` or `receive` afterwards. */
  merging<R>(run: () => R): R {
    this.#activity = 'merging'
    try {
      return run()
    } finally {
      this.#activity = 'editing'
    }
  }

  /** Call when the unit before or after a position has changed. */
  edited(position: number): void {
    if (this.#activity === 'refreshing' || (position > 0 && this.#text[$.sequence].stretchAt(position - 1) > 1)) return
    const [start, end] = this.#around(position)
    if (start === end && !this.#isInWord(start, end)) return
    const [separator] = this.at(position)
    if (separator === undefined) return
    if (this.#activity === 'editing') this.#preserve(position)
    this.#stale.add(separator)
  }

  /** Leaves separators that the author has not seen to `refresh`, as if the edit had been made concurrently. */
  #preserve(position: number): void {
    const { site } = this.#text[$.place]
    const outdated = (): number[] => this.#outdatedAt(position).filter((each) => sees(site, each))
    for (const separator of outdated()) if (this.#isShown(separator)) this.raise(separator, PINNED)
    const exposed = (): number | undefined => outdated().find((each) => !this.#isShown(each))
    for (let next = exposed(); next !== undefined; next = exposed()) this.raise(next, REMOVED)
  }

  refresh(): void {
    if (this.#stale.size === 0) return
    const sequence = this.#text[$.sequence]
    const positions = new Set(Array.from(this.#stale, (unit) => sequence.positionOf(dotActor(unit), dotCounter(unit))))
    this.#stale.clear()
    this.#activity = 'refreshing'
    for (const separator of new Set([...positions].flatMap((at) => this.#outdatedAt(at)))) this.#toggle(separator)
    this.#activity = 'editing'
  }

  #toggle(separator: number): void {
    const text = this.#text
    if (this.#isShown(separator)) text[$.hide](dotActor(separator), dotCounter(separator), 1)
    else {
      const order = { sequence: text[$.sequence], moves: undefined }
      text[$.insertContent](showElements(order, { first: separator, count: 1, isShown: false }), ' ', 0, 1)
      text[$.copiesChanged]()
    }
  }

  /** Returns the separators at a position that are shown but must not be, or the reverse. */
  #outdatedAt(position: number): number[] {
    const separators = this.at(position)
    const isInWord = this.#isInWord(...this.#around(position))
    const shown = shownAmong(this.#pairs, this.#text[$.sequence], { separators, isInWord })
    return separators.filter((each) => this.#isShown(each) !== shown.includes(each))
  }

  #isShown(separator: number): boolean {
    return this.#text[$.sequence].isVisible(dotActor(separator), dotCounter(separator))
  }

  /** Extends a position over the shown separators beside it. */
  #around(position: number): [start: number, end: number] {
    const text = this.#text
    let [start, end] = [position, position]
    const isSeparator = (at: number): boolean => text.slice(at, at + 1) === ' ' && this.has(unitAt(text, at))
    while (isSeparator(end)) end += 1
    while (start > 0 && isSeparator(start - 1)) start -= 1
    return [start, end]
  }

  #isInWord(start: number, end: number): boolean {
    return start > 0 && needsSpace(this.#text.slice(end, end + 1)) && needsSpace(this.#text.slice(start - 1, start))
  }
}
