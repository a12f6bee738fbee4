/**
 * Replacements that name the same replaced unit are *rivals*. Of rivals with equal text only one shows, and the others
 * are *covered*: hidden in the sequence, but not deleted. That is derived from the state, so a covered copy returns as
 * soon as the texts differ, as when two people type `300` and `350` key by key, or when one of them undoes.
 *
 * Changes and states know nothing of covering. Whatever refers to covered ids has to uncover them first. A local edit
 * must give exactly the text that its author asked for, so it dismisses or deletes a copy that it would expose, and
 * pins one that it would cover. See docs/protocol/format-3.md.
 */
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import type { TextContent } from '../containers/text-content.ts'
import { noteInverse } from '../kernel/container.ts'
import { formatElementId } from '../kernel/lists/element-id.ts'
import * as $ from '../kernel/members.ts'
import { isPending, sees } from '../kernel/seen.ts'
import { SELF } from '../kernel/site.ts'
import { hiddenAt, unitAt } from '../rich/units.ts'
import { LEFT, ROOT } from '../sequence/spans.ts'
import { elementsIn, showElements } from './elements.ts'
import { endOf, type Range } from './marks.ts'
import { addChild, lastOwnId } from './separators.ts'

/** A replacement with more ids is never covered. This bounds the work of an edit in or behind it. */
const IDS_MAX = 256
/** The length of the run that pins a replacement. A longer one dismisses it. */
const PIN = 1

type Edit = 'insertion' | 'deletion'

/** The closing separators of the replacements of one unit. */
type Group = readonly number[]

/** A replacement as it is now, whether it is covered or not. */
interface Word {
  /** Its closing separator. */
  readonly pair: number
  /** The units that are not deleted, and their text. */
  readonly units: readonly number[]
  readonly text: string
  /** The number of its ids, deleted ones included. */
  readonly size: number
  /** False if it must not be covered, nor taken for equal to another. `units` is then only its beginning. */
  readonly isPlain: boolean
  readonly isPinned: boolean
  readonly isDismissed: boolean
}

/** What covering needs from the text. */
export interface RivalsHost {
  isSeparator(unit: number): boolean
  /** Called when tombstones are added to the change in progress. */
  onWrite(): void
  /** Records the deletion of ids that are hidden already. */
  forget(ids: Range): void
}

export class Rivals {
  readonly #text: TextContent
  readonly #host: RivalsHost
  /** The replacements of each replaced unit in the order of their ids, and the reverse. */
  readonly #groups = new Map<number, number[]>()
  readonly #replaced = new Map<number, number>()
  #hasRivals = false
  /** The content of each covered unit. */
  readonly #covered = new Map<number, string>()
  /** The pairs that the last `refresh` covered, with their units. */
  readonly #coveredPairs = new Map<number, readonly number[]>()
  /** The changed ids whose groups have not been looked up yet. */
  readonly #changed: number[] = []
  /** The groups whose texts may have changed. */
  readonly #stale = new Set<Group>()

  constructor(text: TextContent, host: RivalsHost) {
    this.#text = text
    this.#host = host
  }

  /** Whether a replacement is hidden behind an equal one. */
  get coversAny(): boolean {
    return this.#covered.size > 0
  }

  get isStale(): boolean {
    return this.#stale.size + this.#changed.length > 0
  }

  /** Returns the unit that a pair has replaced, if it names one. */
  replacedBy(pair: number): number | undefined {
    return this.#replaced.get(pair)
  }

  /** Returns the covered rivals of a pair. */
  copiesOf(pair: number): number[] {
    const group = this.#groupOf(pair) ?? []
    return group.filter((other) => other !== pair && this.#coveredPairs.has(other))
  }

  note(pair: number, replaced: number): void {
    const group = this.#groups.get(replaced) ?? []
    if (!this.#replaced.has(pair)) {
      const { compare } = this.#text[$.place].site.actors
      this.#replaced.set(pair, replaced)
      this.#groups.set(replaced, group)
      group.push(pair)
      group.sort((a, b) => compare(dotActor(a), dotActor(b)) || a - b)
    }
    if (group.length < 2) return
    this.#hasRivals = true
    this.#stale.add(group)
  }

  /** Call with the first id of each run that was added, deleted or restored. Does not read the sequence. */
  changed(unit: number): void {
    if (this.#hasRivals) this.#changed.push(unit)
  }

  /** Call before a merge hides a range. */
  hiding(range: Range): void {
    if (this.#hasRivals) for (const { first } of this.#runsIn(range)) this.changed(first)
  }

  /** Call after text was inserted at a position. */
  inserted(position: number): void {
    if (this.#hasRivals) this.changed(unitAt(this.#text, position))
  }

  /** Call after a local edit. */
  preserve(edit: Edit): void {
    if (this.#changed.length > 0) for (const group of this.#takeChanged()) this.#preserve(group, edit)
  }

  #takeChanged(): Group[] {
    const groups = this.#changed.splice(0).flatMap((unit) => this.#around(unit))
    for (const group of groups) this.#stale.add(group)
    return groups
  }

  /** Returns the groups with a replacement that has a unit among its first ids. */
  #around(unit: number): Group[] {
    const { spans } = this.#text[$.sequence].inspect().tree
    const [found, closed]: [Group[], number[]] = [[], []]
    const start = this.#rowOf(unit)
    let passed = dotCounter(unit) - spans.counter(start)
    for (let row = spans.prev(start); row !== ROOT && passed <= IDS_MAX; row = spans.prev(row)) {
      passed += spans.count(row)
      if (spans.count(row) > 1) continue
      const id = packDot(spans.actor(row), spans.counter(row))
      const group = this.#groupOf(id - 1)
      if (group && group.length > 1 && !closed.includes(id - 1)) found.push(group)
      if (this.#replaced.has(id)) closed.push(id)
    }
    return found
  }

  #groupOf(pair: number): Group | undefined {
    const replaced = this.#replaced.get(pair)
    return replaced === undefined ? undefined : this.#groups.get(replaced)
  }

  #rowOf(unit: number): number {
    return this.#text[$.sequence].inspect().tree.ids.floor(dotActor(unit), dotCounter(unit))
  }

  #positionOf(unit: number): number {
    return this.#text[$.sequence].positionOf(dotActor(unit), dotCounter(unit))
  }

  #read(pair: number): Word {
    const { tree } = this.#text[$.sequence].inspect()
    const { spans } = tree
    const third = this.#rowOf(pair + 2)
    const markers = tree.children(third, LEFT)
    const end = markers[0] ?? third
    const units: number[] = []
    let [text, size, depth] = ['', 0, 0]
    let row = spans.next(this.#rowOf(pair + 1))
    for (; row !== end && row !== ROOT && size <= IDS_MAX; row = spans.next(row)) {
      const first = packDot(spans.actor(row), spans.counter(row))
      depth += Number(this.#replaced.has(first - 1)) - Number(this.#replaced.has(first))
      const count = Math.min(spans.count(row), IDS_MAX + 1 - size)
      const live = this.#host.isSeparator(first) ? [] : this.#liveIn(first, count, spans.weight(row) > 0)
      // Each unit is covered for one replacement only, the innermost.
      if (depth > 0 && live.length > 0) break
      for (const [unit, content] of live) {
        units.push(unit)
        text += content
      }
      size += count
    }
    const lengths = markers.map((marker) => spans.count(marker))
    // In rich text, line feeds and U+FFFC stand for blocks and embeds, which may differ although their units are equal.
    const isPlain = row === end && size <= IDS_MAX && !/[\n\ufffc]/.test(text)
    const isDismissed = isPlain && lengths.includes(PIN + size)
    return { pair, units, text, size, isPlain, isPinned: lengths.includes(PIN), isDismissed }
  }

  /** Returns the units of a span that are not deleted. */
  #liveIn(first: number, count: number, isShown: boolean): [unit: number, content: string][] {
    const at = isShown ? this.#positionOf(first) : 0
    const shown = isShown ? this.#text.slice(at, at + count) : ''
    const live: [number, string][] = []
    for (let i = 0; i < count; i += 1) {
      const content = shown[i] ?? this.#covered.get(first + i)
      if (content !== undefined) live.push([first + i, content])
    }
    return live
  }

  #words(group: Group): Word[] {
    return group.map((pair) => this.#read(pair)).filter(({ units }) => units.length > 0)
  }

  #isCovered({ units }: Word): boolean {
    return units.some((unit) => this.#covered.has(unit))
  }

  /** Leaves a group that the author has not seen whole to `refresh`, as if the edit had been made concurrently. */
  #preserve(group: Group, edit: Edit): void {
    const { site } = this.#text[$.place]
    const dismissed = new Set<number>()
    for (;;) {
      const words = this.#words(group)
      if (site.observes && !words.every(({ units }) => units.every((unit) => sees(site, unit)))) return
      const hidden = toCover(words)
      const isOutdated = (word: Word): boolean =>
        word.units.some((unit) => this.#covered.has(unit) !== hidden.includes(word))
      const word = words.find(isOutdated)
      if (word === undefined) return
      const isUntouched = word.units.every((unit) => this.#covered.has(unit))
      if (!this.#isCovered(word)) this.#mark(word, PIN)
      else if (edit === 'deletion' || !isUntouched || dismissed.has(word.pair)) this.#delete(word)
      else {
        dismissed.add(word.pair)
        this.#mark(word, PIN + word.size)
      }
    }
  }

  #mark({ pair }: Word, length: number): void {
    addChild(this.#text[$.place].site, this.#text[$.sequence], pair + 2, length)
    this.#host.onWrite()
  }

  #delete({ units }: Word): void {
    const text = this.#text
    for (const run of this.#runs(units.filter((unit) => this.#covered.has(unit)))) {
      const id = formatElementId(text[$.place].site, run.first)
      noteInverse(text, 'insert', [id, run.count, this.#positionOf(run.first), this.#take(run)])
      this.#host.forget(run)
    }
  }

  /**
   * Prepares for typing at the end of a word that covers others. Returns the id behind which the text belongs, unless
   * it is the ordinary place.
   * @param mayContinue whether the typist's own copy can take the place of a word that begins at a position.
   */
  placeFor(position: number, mayContinue: (start: number) => boolean): number | undefined {
    const { site } = this.#text[$.place]
    const before = unitAt(this.#text, position - 1)
    for (const group of this.#around(before)) {
      const words = this.#words(group)
      const shown = words.find(({ units, isPlain }) => isPlain && units.at(-1) === before)
      const copies = words.filter((word) => this.#isCovered(word))
      if (!shown || copies.length === 0 || dotActor(shown.pair) === SELF || site.observes) continue
      const start = position - shown.units.length
      const own = copies.find(({ units }) => units.at(-1) === lastOwnId(this.#text[$.sequence]))
      const isInstead = own?.text === shown.text && [start, position].includes(this.#positionOf(own.pair))
      if (isInstead && !own.isDismissed && !shown.isPinned && mayContinue(start)) {
        // The other authors may be going on in their copies too, so typing in one of those would mix the words.
        this.#text[$.touch]()
        for (const word of [shown, ...copies]) if (word !== own) this.#mark(word, PIN + word.size)
        this.#stale.add(group)
        return own.units.at(-1)
      }
      // Text that is behind all copies stays in place whichever of them shows.
      return [...hiddenAt(this.#text, position)].findLast(([first]) => group.includes(first))?.[0]
    }
    return undefined
  }

  /** @param isWritten whether the change in progress is encoded. Until then, its new units have to stay visible. */
  refresh(isWritten: boolean): void {
    const { site } = this.#text[$.place]
    this.#takeChanged()
    for (const group of [...this.#stale]) {
      const words = this.#words(group)
      if (site.open && !isWritten && words.some(({ units }) => units.some((unit) => isPending(site, unit)))) continue
      const hidden = toCover(words)
      for (const pair of group) {
        const units = hidden.find((word) => word.pair === pair)?.units
        // A word that is no longer plain lists only its beginning, so its former units are shown.
        if (units) this.#cover(units.filter((unit) => !this.#covered.has(unit)))
        else this.#show(this.#coveredPairs.get(pair)?.filter((unit) => this.#covered.has(unit)) ?? [])
        if (units) this.#coveredPairs.set(pair, units)
        else this.#coveredPairs.delete(pair)
      }
      this.#stale.delete(group)
    }
    // Covering changes no word.
    this.#changed.length = 0
  }

  /** Shows the covered units in a range, or all of them, until the next `refresh`. Returns them. */
  uncover(range?: Range): number[] {
    const isShort = range !== undefined && range.count < this.#covered.size
    const candidates = isShort ? Array.from({ length: range.count }, (_, i) => range.first + i) : this.#covered.keys()
    const isInside = (unit: number): boolean => !range || (unit >= range.first && unit < endOf(range))
    const units = [...candidates].filter((unit) => this.#covered.has(unit) && isInside(unit))
    this.#show(units)
    return units
  }

  /** Runs `read` on the text without covering, and emits no patches. */
  uncovered(read: () => void): void {
    const text = this.#text
    const { site } = text[$.place]
    const [{ patches }, { observer }] = [site, text]
    site.patches = undefined
    text.observer = undefined
    const { length } = this.#changed
    const units = this.uncover()
    try {
      read()
    } finally {
      this.#cover(units)
      this.#changed.length = length
      site.patches = patches
      text.observer = observer
    }
  }

  #cover(units: readonly number[]): void {
    const text = this.#text
    for (const { first, count } of this.#runs(units)) {
      const at = this.#positionOf(first)
      const content = text.slice(at, at + count)
      for (let i = 0; i < count; i += 1) this.#covered.set(first + i, content[i] as string)
      text[$.deletions]?.table()
      text[$.hide](dotActor(first), dotCounter(first), count)
    }
  }

  #show(units: readonly number[]): void {
    const text = this.#text
    for (const run of this.#runs(units)) {
      const position = showElements({ sequence: text[$.sequence], moves: undefined }, { ...run, isShown: false })
      text[$.insertContent](position, this.#take(run), 0, run.count)
      text[$.copiesChanged]()
    }
  }

  /** Uncovers ids, and returns their content. */
  #take({ first, count }: Range): string {
    let content = ''
    for (let unit = first; unit < first + count; unit += 1) {
      content += this.#covered.get(unit)
      this.#covered.delete(unit)
    }
    return content
  }

  /** Groups units into runs that are adjacent in the text. */
  #runs(units: readonly number[]): Range[] {
    const ranges: { first: number; count: number }[] = []
    for (const unit of units) {
      const last = ranges.at(-1)
      if (last && endOf(last) === unit) last.count += 1
      else ranges.push({ first: unit, count: 1 })
    }
    return ranges.flatMap((range) => this.#runsIn(range))
  }

  #runsIn(range: Range): Range[] {
    return elementsIn({ sequence: this.#text[$.sequence], moves: undefined }, range)
  }
}

/** Returns those of some rivals that must be covered. */
function toCover(words: readonly Word[]): Word[] {
  const shown: Word[] = []
  const covers = (other: Word, word: Word): boolean =>
    (other.isPlain && other.text === word.text) ||
    (word.isDismissed && other.units.some((unit) => dotActor(unit) === dotActor(other.pair)))
  for (const word of words.toSorted((a, b) => Number(a.isDismissed) - Number(b.isDismissed))) {
    if (!word.isPlain || word.isPinned || !shown.some((other) => covers(other, word))) shown.push(word)
  }
  return words.filter((word) => !shown.includes(word))
}
