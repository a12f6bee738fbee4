/** A text. It tells `Spacing` about its edits, and writes separators around each word that replaces another. */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { textDifference } from '../codec/difference.ts'
import { isWellFormed } from '../codec/utf8.ts'
import { rewriteText } from '../diff/text.ts'
import { needsSpace } from '../diff/words.ts'
import type { Decoder, Encoder, Inverse } from '../kernel/container.ts'
import type { Apply } from '../kernel/contract.ts'
import { findElementId, formatElementId, formatElementIds } from '../kernel/lists/element-id.ts'
import type { Ids } from '../kernel/lists/runs.ts'
import { revertSequence } from '../kernel/lists/sequence-undo.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import { isPending, sees } from '../kernel/seen.ts'
import { SELF } from '../kernel/site.ts'
import { added, NOTHING_YET } from '../lists.ts'
import type { Range } from '../revocable/marks.ts'
import { candidatesIn, kindOf, type Link, lastOwnId, skipCovering, writeCovering } from '../revocable/separators.ts'
import { Spacing } from '../revocable/spacing.ts'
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
  /** The units that the delta being merged has given a deleted left child, and the separators that it hides. */
  #parents: number[] = NOTHING_YET
  /** The last unit that was deleted locally, until the next insertion. */
  #deleted: number | undefined
  /** The first dot of the change that deleted it. */
  #deletedIn = 0
  /** The first unit of the range that successive deletions have removed, and its position. */
  #replaced: number | undefined
  #replacedAt = 0
  /** The own unit before the caret, if the last `set` has added or removed one character. */
  #typed: number | undefined

  /** Replaces the whole text. In a document, only the changed words are written. */
  override set(text: string): void {
    // The base class refuses a malformed text, and writes the fixed bytes of a seed or migration.
    if (this[$.place].site.format === 1 || isReproducible(this) || !isWellFormed(text)) super.set(text)
    else this.#rewrite(this.toString(), text)
  }

  /** A form may set its text on every key. Replacing the word each time would make the text ten times as large. */
  #rewrite(present: string, wanted: string): void {
    const { start, end } = textDifference(present, wanted)
    const [removed, added] = [present.slice(start, present.length - end), wanted.slice(start, wanted.length - end)]
    const isKey = removed.length + added.length === 1
    const unitBefore = (caret: number) => (isKey && caret > 0 ? unitAt(this, caret - 1) : undefined)
    const continues = this.#typed !== undefined && this.#typed === unitBefore(start + removed.length)
    if (!continues || !/\p{L}/u.test(removed + added)) rewriteText(this, 0, present, wanted)
    else if (added) this.insert(start, added)
    else this.delete(start, 1)
    const unit = unitBefore(start + added.length)
    this.#typed = unit !== undefined && dotActor(unit) === SELF ? unit : undefined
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
    this.#spacing?.inserted(position, count)
  }

  /** @internal */
  protected override [$.deleteContent](position: number, count: number): void {
    base[$.deleteContent].call(this, position, count)
    this.#spacing?.deleted(position)
  }

  /** @internal */
  protected override [$.arriveHidden](ids: Ids): void {
    super[$.arriveHidden](ids)
    this.#spacing?.rivals.changed(packDot(ids.actor, ids.counter))
    const { parentActor, parentCounter, side } = this[$.sequence].placementOf(ids.actor, ids.counter)
    if (side === LEFT) this.#parents = added(this.#parents, packDot(parentActor, parentCounter))
  }

  /** A change that arrives after its stand-in hides its separators again. Each is the last id of a run. @internal */
  protected override [$.joinDeleted](actor: number, counter: number, count: number): void {
    super[$.joinDeleted](actor, counter, count)
    const last = packDot(actor, counter + count - 1)
    if (this.#spacing?.has(last)) this.#parents = added(this.#parents, last)
  }

  /** @internal */
  override [$.read](input: Decoder, isOpening?: boolean): Apply {
    const isLoading = input.lazy && this.isBottom()
    // The content of a state includes covered words, which only its ids reveal.
    const covers = skipCovering(input)
    const apply = super[$.read](input, isOpening || (isLoading && covers))
    if (isLoading && !covers) return apply
    const { context, format } = input
    return () => {
      if (context) this.#spacing?.uncover()
      if (this.#spacing) this.#spacing.merging(apply)
      else apply()
      const sequence = this[$.sequence]
      const parents = this.#parents
      this.#parents = NOTHING_YET
      if (format === 1 && !this.#spacing) return
      const units = context ? candidatesIn(sequence) : parents
      if (this.#spacing || units.some((unit) => kindOf(sequence, unit))) this.#spaced().receive(units)
    }
  }

  /** @internal */
  override [$.writeState](out: Encoder): void {
    if (this[$.sequence] && this.#spacing?.rivals.coversAny) {
      writeCovering(out)
      this.#spacing.uncovered(() => super[$.writeState](out))
    } else super[$.writeState](out)
  }

  /** @internal */
  protected override [$.uncover](range: Range): void {
    this.#spacing?.uncover(range)
  }

  /** @internal */
  protected override [$.hide](actor: number, counter: number, count: number): void {
    this.#spacing?.rivals.hiding({ first: packDot(actor, counter), count })
    base[$.hide].call(this, actor, counter, count)
  }

  /** @internal */
  protected override [$.bury](actor: number, counter: number, count: number): void {
    this.#spacing?.uncover({ first: packDot(actor, counter), count })
    super[$.bury](actor, counter, count)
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
    if (this[$.sequence] && this.#spacing) this.#merged(this.#spacing, () => this.#revertCovered(inverse))
    else revertSequence(this, inverse)
    this.#deleted = undefined
  }

  #revertCovered(inverse: Inverse): void {
    const [does, id, count] = inverse as readonly [string, string, number]
    const first =
      does === 'delete' && this.#spacing?.rivals.coversAny ? findElementId(this[$.place].site, id) : undefined
    for (let i = 0; first !== undefined && i < count; i += 1)
      this[$.uncover]({ first: this[$.standIn](first + i), count: 1 })
    revertSequence(this, inverse)
  }

  #merged<R>(known: Spacing, merge: () => R): R {
    const result = known.merging(merge)
    known.refresh()
    return result
  }

  /** @internal */
  override [$.writePending](out: Encoder): void {
    base[$.writePending].call(this, out)
    this.#spacing?.refresh(true)
  }

  #spaced(): Spacing {
    this.#spacing ??= new Spacing(this, {
      onWrite: () => {
        this.inserted = true
      },
      forget: ({ first, count }) => base[$.forget].call(this, dotActor(first), dotCounter(first), count),
    })
    return this.#spacing
  }

  override insert(position: number, text: string): void {
    // A program's edits of a plain text write no separators, which would make source code a quarter larger.
    const { site } = this[$.place]
    if (this.observer || site.observes || site.separates) this[$.insertTyped](position, text)
    else this.#insertPlain(position, text)
  }

  #insertPlain(position: number, text: string): void {
    const behind = this.#spacing?.rivals.coversAny ? this.#placeFor(position, text) : undefined
    if (behind === undefined) super.insert(position, text)
    else super[$.insertBehind](behind, text)
  }

  /** Returns the id behind which text belongs that is typed at the end of a word that covers others. */
  #placeFor(position: number, text: string): string | undefined {
    if (!this.#isInsertion(position, text) || position === 0) return undefined
    const behind = this.#spacing?.placeFor(position, text)
    return behind === undefined ? behind : formatElementId(this[$.place].site, behind)
  }

  #isInsertion(position: number, text: string): boolean {
    return position >>> 0 === position && position <= this.length && text !== '' && isWellFormed(text)
  }

  /** Like `insert`, but keeps a word that replaces another apart from concurrent replacements. @internal */
  [$.insertTyped](position: number, text: string): void {
    const link = text !== '' && this.#mayReplace() && this.#replacement(position, text)
    if (link === false) this.#insertPlain(position, text)
    else this.#insertSeparated(position > 0 ? unitAt(this, position - 1) : undefined, text, link)
  }

  /** @internal */
  override [$.insertBehind](id: string | undefined, text: string): number {
    const behind = id === undefined ? id : this[$.known](id)
    const link = this.#mayReplace() && this.#replacement(positionAfter(this, behind), text)
    if (link !== false) return this.#insertSeparated(behind, text, link)
    const isShown = this.#spacing?.rivals.coversAny && behind !== undefined && this[$.shownAt](behind) !== undefined
    return super[$.insertBehind]((isShown && this.#placeFor(positionAfter(this, behind), text)) || id, text)
  }

  /** Repeats an insertion with separators if it had them, or would join a word. Otherwise undefined. @internal */
  [$.copyWord](id: string | undefined, source: this, from: number, end: number): string[] | undefined {
    if (this[$.place].site.format === 1 || isReproducible(this)) return undefined
    const behind = id === undefined ? id : this[$.known](id)
    const isSeparated = [from, end].every((position) => source.#spacing?.at(position).length)
    if (!isSeparated && !joinsWord(this, positionAfter(this, behind), source, [from, end])) return undefined
    this.#deleted = undefined
    // The author has not seen the word's new neighbours, so a separator may show at once.
    const first = this.#spaced().merging(() => this.#insertSeparated(behind, source.slice(from, end)))
    return formatElementIds(this[$.place].site, first, end - from)
  }

  #mayReplace(): boolean {
    const { site } = this[$.place]
    return this.#deleted !== undefined || site.observes !== undefined || site.separates !== undefined
  }

  /** Returns false if an insertion replaces nothing. Otherwise returns what it replaces, if that is known. */
  #replacement(position: number, text: string): Link | undefined | false {
    const { site } = this[$.place]
    const deleted = this.#deleted
    this.#deleted = undefined
    if (site.format === 1 || !this.#isInsertion(position, text) || text.trim() === '') return false
    if (isReproducible(this)) return false
    const link = deleted !== undefined && sideOf(this, deleted, false) === position && this.#linkAt(position, deleted)
    if (link === false && site.separates?.(this, position, text)) return undefined
    // A request that was based on an earlier version may find its word replaced already.
    const unseen = site.observes && link === false && this.#spacing?.at(position).find((unit) => !sees(site, unit))
    return unseen ? this.#spacing?.linkLike(unseen) : link
  }

  #linkAt(position: number, deleted: number): Link | undefined | false {
    const isInWord = needsSpace(this.slice(Math.max(0, position - 1), position + 1))
    if (!this.#isRetyping(position, deleted)) {
      const first = this.#replaced ?? deleted
      return { replaced: sideOf(this, first, false) === position ? first : deleted, isInWord }
    }
    const opening = isInWord ? undefined : this.#spacing?.openingAt(position)
    return opening !== undefined && this.#spacing?.linkLike(opening)
  }

  /** Erasing what one has just typed is frequent, and needs no separators: anyone else who replaces it has them. */
  #isRetyping(position: number, deleted: number): boolean {
    const { site } = this[$.place]
    if (dotActor(deleted) !== SELF) return false
    if (this.#deletedIn === site.first) return isPending(site, deleted)
    return sideOf(this, lastOwnId(this[$.sequence]) as number, true) === position
  }

  #insertSeparated(behind: number | undefined, text: string, link?: Link): number {
    this[$.touch]()
    return super[$.insertBehind](formatElementId(this[$.place].site, this.#spaced().addPair(behind, link)), text)
  }

  /** @internal */
  protected override [$.deleteRange](position: number, count: number): void {
    if (this.#spacing && !isReproducible(this)) this.#spacing.replaceSpaces(position, count)
    this.#beforeDeletion(position)
    base[$.deleteRange].call(this, position, count)
  }

  /** @internal */
  protected override [$.removeElement](unit: number): void {
    const position = this[$.shownAt](unit) as number
    if (this.#spacing && !isReproducible(this)) this.#spacing.replaceSpaces(position, 1)
    this.#beforeDeletion(position)
    super[$.removeElement](unit)
  }

  #beforeDeletion(position: number): void {
    if (this.#deleted === undefined || position !== this.#replacedAt) this.#replaced = undefined
    this.#replacedAt = position
  }

  /** @internal */
  protected override [$.forget](actor: number, counter: number, count: number): void {
    const unit = packDot(actor, counter)
    this.#spacing?.rivals.changed(unit)
    if (this.#spacing?.has(unit)) {
      this.#spacing.remove(unit)
      return
    }
    base[$.forget].call(this, actor, counter, count)
    this.#deleted = unit
    this.#replaced ??= unit
    this.#deletedIn = this[$.place].site.first
  }
}

/** Inserts what a person has typed into an editor. */
export function insertTyped(text: Pick<Text, 'insert'>, position: number, typed: string): void {
  if (text instanceof Text) text[$.insertTyped](position, typed)
  else text.insert(position, typed)
}
