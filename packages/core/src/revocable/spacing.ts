/**
 * Keeps the visibility of a text's separators up to date. Merging and undo show or hide them. Any other local edit must
 * give exactly the text that its author asked for, so it pins or removes the separators that would change.
 * `Rivals` does the same for equal replacements, which decide what the separators stand between.
 */
import { dotActor, dotCounter } from '../causality/dot.ts'
import type { TextContent } from '../containers/text-content.ts'
import { needsSpace } from '../diff/words.ts'
import { isOwn } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { sees } from '../kernel/seen.ts'
import { hiddenAt, unitAt } from '../rich/units.ts'
import { showElements } from './elements.ts'
import type { Range } from './marks.ts'
import { Rivals, type RivalsHost } from './rivals.ts'
import {
  AUTOMATIC,
  addChild,
  addPairTo,
  kindOf,
  type Link,
  linkOf,
  type Pairs,
  PINNED,
  REMOVED,
  raiseState,
  separatorsAfter,
  shownAmong,
} from './separators.ts'

type Activity = 'editing' | 'merging' | 'refreshing'

export class Spacing {
  readonly #text: TextContent
  readonly #pairs: Pairs = new Map()
  readonly #onWrite: () => void
  declare readonly rivals: Rivals
  /** Separators whose surroundings have changed. */
  readonly #stale = new Set<number>()
  #activity: Activity = 'editing'

  constructor(text: TextContent, host: Omit<RivalsHost, 'isSeparator'>) {
    this.#text = text
    this.#onWrite = host.onWrite
    this.rivals = new Rivals(text, { ...host, isSeparator: (unit) => this.has(unit) })
  }

  has(unit: number): boolean {
    return this.#pairs.has(unit)
  }

  /** Returns the separators at a position, shown or not. */
  at(position: number): number[] {
    const [start] = this.#around(position)
    return separatorsAfter(this.#pairs, this.#text[$.sequence], start > 0 ? unitAt(this.#text, start - 1) : undefined)
  }

  /** Returns the first separator at a position if it is an opening one. */
  openingAt(position: number): number | undefined {
    const [first = 0] = this.at(position)
    return this.#pairs.get(first) === first - 1 ? first : undefined
  }

  /** Inserts a pair after a unit, or at the start. Returns its opening separator. */
  addPair(behind: number | undefined, link?: Link): number {
    return this.#add(behind, 'closing', link) + 1
  }

  /** Returns the link for a pair that replaces the same unit as the pair of a separator. */
  linkLike(separator: number): Link | undefined {
    const replaced = this.rivals.replacedBy(this.#closingOf(separator))
    return replaced === undefined ? undefined : { replaced, isInWord: false }
  }

  /** Prepares for typing at a position. Returns the id behind which the text belongs, if that is special. */
  placeFor(position: number, typed: string): number | undefined {
    const isApart = (at: number): boolean => {
      const unit = at < 0 ? '' : this.#text.slice(at, at + 1)
      return !needsSpace(unit) && !(unit === ' ' && this.has(unitAt(this.#text, at)))
    }
    const continues = (start: number): boolean => needsSpace(typed.charAt(0)) && isApart(start - 1) && isApart(position)
    const behind = this.rivals.placeFor(position, continues)
    this.refresh()
    return behind
  }

  /** Shows the covered units in a range, or all of them, until the next `refresh`. */
  uncover(range?: Range): void {
    if (this.rivals.coversAny) this.merging(() => this.rivals.uncover(range))
  }

  /** Runs `read` on the text without covering. */
  uncovered(read: () => void): void {
    this.#during('refreshing', () => this.rivals.uncovered(read))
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

  #add(behind: number | undefined, kind: 'closing' | 'single', link?: Link): number {
    const text = this.#text
    const { site } = text[$.place]
    const unit = site.dots(1)
    text[$.sequence].delete(text[$.insertSlotsBehind](behind, unit, 1), 1, () => {})
    if (kind === 'single') addChild(site, text[$.sequence], unit, 2)
    else addPairTo(site, text[$.sequence], unit, link)
    this.#raise(unit, AUTOMATIC)
    if (link) this.rivals.changed(site.last)
    this.#note(unit)
    return unit
  }

  #note(unit: number): void {
    const kind = kindOf(this.#text[$.sequence], unit)
    const link = kind === 'closing' ? linkOf(this.#text[$.sequence], unit) : undefined
    if (link) this.rivals.note(unit, link.replaced)
    if (kind === 'closing' && !link?.isInWord) this.#pairs.set(unit, unit + 1).set(unit + 1, unit)
    else if (kind === 'single') this.#pairs.set(unit, undefined)
  }

  /** Removes a separator, and those on the same side of the copies that may take the place of its word. */
  remove(separator: number): void {
    const pair = this.#closingOf(separator)
    const pairs = [pair, ...this.rivals.copiesOf(pair)].filter((each) => this.has(each))
    for (const each of pairs) this.#raise(each + separator - pair, REMOVED)
  }

  #closingOf(separator: number): number {
    return Math.min(separator, this.#pairs.get(separator) ?? separator)
  }

  #raise(separator: number, state: number): void {
    raiseState(this.#text[$.place].site, this.#text[$.sequence], separator, state)
    this.#onWrite()
    this.rivals.changed(separator)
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
    return this.#during('merging', run)
  }

  #during<R>(activity: Activity, run: () => R): R {
    const former = this.#activity
    this.#activity = activity
    try {
      return run()
    } finally {
      this.#activity = former
    }
  }

  /** Call after `count` units were inserted at a position. */
  inserted(position: number, count: number): void {
    this.rivals.inserted(position)
    this.#edited(position)
    this.#edited(position + count)
    if (this.#activity === 'editing') this.rivals.preserve('insertion')
  }

  /** Call after units were deleted at a position. */
  deleted(position: number): void {
    this.#edited(position)
    if (this.#activity === 'editing') this.rivals.preserve('deletion')
  }

  #edited(position: number): void {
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
    for (const separator of outdated()) if (this.#isShown(separator)) this.#raise(separator, PINNED)
    const exposed = (): number | undefined => outdated().find((each) => !this.#isShown(each))
    for (let next = exposed(); next !== undefined; next = exposed()) this.remove(next)
  }

  /** @param isWritten whether the change in progress has been encoded. */
  refresh(isWritten = false): void {
    if (this.rivals.isStale) this.#refreshRivals(isWritten)
    if (this.#stale.size === 0) return
    const sequence = this.#text[$.sequence]
    const positions = new Set(Array.from(this.#stale, (unit) => sequence.positionOf(dotActor(unit), dotCounter(unit))))
    this.#stale.clear()
    this.#activity = 'refreshing'
    for (const separator of new Set([...positions].flatMap((at) => this.#outdatedAt(at)))) this.#toggle(separator)
    this.#activity = 'editing'
  }

  #refreshRivals(isWritten: boolean): void {
    this.merging(() => this.rivals.refresh(isWritten))
  }

  #toggle(separator: number): void {
    const text = this.#text
    text[$.deletions]?.table()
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
