/** A text. It tells `Spacing` about its edits, and writes separators around each word that replaces another. */

import { dotActor, packDot } from '../causality/dot.ts'
import { isWellFormed } from '../codec/utf8.ts'
import { rewriteText } from '../diff/text.ts'
import { needsSpace } from '../diff/words.ts'
import { candidatesIn, kindOf, REMOVED } from '../format-2/separators.ts'
import { Spacing } from '../format-2/spacing.ts'
import type { Decoder, Encoder, Inverse } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { formatElementId, formatElementIds } from '../kernel/lists/element-id.ts'
import type { Ids } from '../kernel/lists/runs.ts'
import { revertSequence } from '../kernel/lists/sequence-undo.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import { isPending, sees } from '../kernel/seen.ts'
import { SELF } from '../kernel/site.ts'
import { added, NOTHING_YET } from '../lists.ts'
import { sideOf, unitAt } from '../rich/units.ts'
import { LEFT } from '../sequence/spans.ts'
import { TextContent } from './text-content.ts'

// V8 does not cache `super[symbol]`, so the methods that run on every key call their base directly.
const base = TextContent.prototype

const positionAfter = (text: Text, unit: number | undefined): number =>
  unit === undefined ? 0 : (sideOf(text, unit, true) as number)

/** Whether a range that begins or ends a word in `source` would continue one at a position of `target`. */
function joinsWord(target: Text, position: number, source: Text, [from, end]: readonly [number, number]): boolean {
  const isLetter = (text: Text, at: number): boolean => at >= 0 && needsSpace(text.slice(at, at + 1))
  const joins = (edge: number, former: number, neighbour: number): boolean =>
    isLetter(source, edge) && !isLetter(source, former) && isLetter(target, neighbour)
  return joins(from, from - 1, position - 1) || joins(end - 1, end, position)
}

export class Text extends TextContent {
  /** Undefined while the text has no separators. */
  #spacing: Spacing | undefined
  /** The units that the delta being merged has given a deleted left child. */
  #parents: number[] = NOTHING_YET
  /** The last unit that was deleted locally, until the next insertion. */
  #deleted: number | undefined
  /** The first dot of the change that deleted it. */
  #deletedIn = 0

  /** Replaces the whole text. In a document, only the changed words are written. */
  override set(text: string): void {
    // The base class refuses a malformed text, and writes the fixed bytes of a seed or migration.
    if (this[$.place].site.format !== 2 || isReproducible(this) || !isWellFormed(text)) super.set(text)
    else rewriteText(this, 0, this.toString(), text)
  }

  /** @internal */
  override [$.clear](): void {
    super[$.clear]()
    this.#spacing = undefined
    this.#deleted = undefined
  }

  /** @internal */
  protected override [$.insertContent](position: number, content: string, offset: number, count: number): void {
    base[$.insertContent].call(this, position, content, offset, count)
    this.#spacing?.edited(position)
    this.#spacing?.edited(position + count)
  }

  /** @internal */
  protected override [$.deleteContent](position: number, count: number): void {
    base[$.deleteContent].call(this, position, count)
    this.#spacing?.edited(position)
  }

  /** @internal */
  protected override [$.arriveHidden](ids: Ids): void {
    super[$.arriveHidden](ids)
    const { parentActor, parentCounter, side } = this[$.sequence].placementOf(ids.actor, ids.counter)
    if (side === LEFT) this.#parents = added(this.#parents, packDot(parentActor, parentCounter))
  }

  /** @internal */
  override [$.read](input: Decoder, isOpening?: boolean): Apply {
    const isDeferred = input.lazy && this.isBottom()
    const apply = super[$.read](input, isOpening)
    if (isDeferred) return apply
    const { context, format } = input
    return () => {
      if (this.#spacing) this.#spacing.merging(apply)
      else apply()
      const sequence = this[$.sequence]
      const parents = this.#parents
      this.#parents = NOTHING_YET
      if (format !== 2 && !this.#spacing) return
      const units = context ? candidatesIn(sequence) : parents
      if (this.#spacing || units.some((unit) => kindOf(sequence, unit))) this.#spaced().receive(units)
    }
  }

  /** @internal */
  override [$.joinPlain](input: Decoder): boolean {
    return this.#spacing
      ? this.#merged(this.#spacing, () => base[$.joinPlain].call(this, input))
      : base[$.joinPlain].call(this, input)
  }

  /** @internal */
  override [$.revert](inverse: Inverse): void {
    // Undo can be the first use of a loaded text, whose separators are found when its ids are decoded.
    if (this[$.sequence] && this.#spacing) this.#merged(this.#spacing, () => revertSequence(this, inverse))
    else revertSequence(this, inverse)
    this.#deleted = undefined
  }

  #merged<R>(known: Spacing, merge: () => R): R {
    const result = known.merging(merge)
    known.refresh()
    return result
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    base[$.writePending].call(this, out)
    this.#spacing?.refresh()
  }

  #spaced(): Spacing {
    this.#spacing ??= new Spacing(this, () => {
      this.inserted = true
    })
    return this.#spacing
  }

  override insert(position: number, text: string): void {
    // A program's edits of a plain text write no separators, which would make source code a quarter larger.
    if (this.observer || this[$.place].site.observes) this[$.insertTyped](position, text)
    else super.insert(position, text)
  }

  /** Like `insert`, but keeps a word that replaces another apart from concurrent replacements. @internal */
  [$.insertTyped](position: number, text: string): void {
    if (text === '' || !this.#mayReplace() || !this.#replacesWord(position, text)) super.insert(position, text)
    else this.#insertSeparated(position > 0 ? unitAt(this, position - 1) : undefined, text)
  }

  /** @internal */
  override [$.insertBehind](id: string | undefined, text: string): number {
    const behind = id === undefined ? id : this[$.known](id)
    const isSeparated = this.#mayReplace() && this.#replacesWord(positionAfter(this, behind), text)
    return isSeparated ? this.#insertSeparated(behind, text) : super[$.insertBehind](id, text)
  }

  /** Repeats an insertion with separators if it had them, or would join a word. Otherwise undefined. @internal */
  [$.copyWord](id: string | undefined, source: this, from: number, end: number): string[] | undefined {
    if (this[$.place].site.format !== 2 || isReproducible(this)) return undefined
    const behind = id === undefined ? id : this[$.known](id)
    const isSeparated = [from, end].every((position) => source.#spacing?.at(position).length)
    if (!isSeparated && !joinsWord(this, positionAfter(this, behind), source, [from, end])) return undefined
    this.#deleted = undefined
    // The author has not seen the word's new neighbours, so a separator may show at once.
    const first = this.#spaced().merging(() => this.#insertSeparated(behind, source.slice(from, end)))
    return formatElementIds(this[$.place].site, first, end - from)
  }

  #mayReplace(): boolean {
    return this.#deleted !== undefined || this[$.place].site.observes !== undefined
  }

  #replacesWord(position: number, text: string): boolean {
    const { site } = this[$.place]
    const deleted = this.#deleted
    this.#deleted = undefined
    if (site.format !== 2 || position >>> 0 !== position || position > this.length) return false
    // A request that was based on an earlier version may find its word replaced already.
    const isLate = site.observes && this.#spacing?.at(position).some((unit) => !sees(site, unit))
    const replaces = isLate || (deleted !== undefined && this.#wasWordAt(position, deleted))
    return replaces && isWellFormed(text) && text.trim() !== '' && !isReproducible(this)
  }

  #wasWordAt(position: number, deleted: number): boolean {
    const { site } = this[$.place]
    // Erasing and retyping one's own word is frequent, and needs no separators: anyone else who replaces it has them.
    const isCorrection = dotActor(deleted) === SELF && (this.#deletedIn !== site.first || isPending(site, deleted))
    if (isCorrection && !this.#spacing) return false
    if (needsSpace(this.slice(Math.max(0, position - 1), position + 1))) return false
    return sideOf(this, deleted, false) === position && (!isCorrection || this.#spacing?.opensAt(position) === true)
  }

  #insertSeparated(behind: number | undefined, text: string): number {
    this[$.touch]()
    return super[$.insertBehind](formatElementId(this[$.place].site, this.#spaced().addPair(behind)), text)
  }

  /** @internal */
  protected override [$.deleteRange](position: number, count: number): void {
    if (this.#spacing && !isReproducible(this)) this.#spacing.replaceSpaces(position, count)
    base[$.deleteRange].call(this, position, count)
  }

  /** @internal */
  protected override [$.removeElement](unit: number): void {
    if (this.#spacing && !isReproducible(this)) this.#spacing.replaceSpaces(this[$.shownAt](unit) as number, 1)
    super[$.removeElement](unit)
  }

  /** @internal */
  protected override [$.forget](actor: number, counter: number, count: number): void {
    const unit = packDot(actor, counter)
    if (this.#spacing?.has(unit)) {
      this.#spacing.raise(unit, REMOVED)
      return
    }
    base[$.forget].call(this, actor, counter, count)
    this.#deleted = unit
    this.#deletedIn = this[$.place].site.first
  }
}

/** Inserts what a person has typed into an editor. */
export function insertTyped(text: Pick<Text, 'insert'>, position: number, typed: string): void {
  if (text instanceof Text) text[$.insertTyped](position, typed)
  else text.insert(position, typed)
}
