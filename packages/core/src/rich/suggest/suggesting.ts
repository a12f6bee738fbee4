/** Records edits to a rich text as suggestions, which others can accept or reject. */

import { isSameJson, isSecondHalf } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isObject } from '../../codec/json-shapes.ts'
import { refuse } from '../../errors.ts'
import * as $ from '../../kernel/members.ts'
import type { PlacedBlock } from '../blocks.ts'
import { type Block, isSameHead, type Marks, type NodeHead, type Wrapper } from '../blocks.ts'
import { INSERTED, STRUCK } from '../names.ts'
import type { Positions } from '../positions.ts'
import type { RichText } from '../rich-text.ts'
import type { Range } from '../runs.ts'
import { joinRanges, without } from '../suggested.ts'
import { typeAt } from '../type-at.ts'
import { headJson, markValues } from './accepted.ts'
import { suggestCells } from './cells.ts'
import { containerChanges, suggestContainerChanges } from './container-changes.ts'
import { isSamePath, type NamedWrapper, nameContainers } from './containers.ts'
import { isMove, OwnFormatting } from './own-formatting.ts'
import { suggestPieces } from './pieces.ts'
import { cut, isWithin } from './ranges.ts'
import { type StoredPart, StoredSuggestions, type SuggestionValue } from './stored.ts'
import type { Replaced, ReplaceOptions, SurroundedBlock } from './types.ts'

/** The author and time of a suggestion. */
export interface Suggester {
  /** A name or application-defined user id. It must be the same on all of a user's devices. */
  readonly by: string
  /** Milliseconds since 1970. */
  readonly atMs: number
}

/** Records one user's edits to a rich text as suggestions, which others can accept or reject. */
export class Suggesting {
  readonly #stored: StoredSuggestions
  readonly #author: SuggestionValue
  readonly #own: OwnFormatting
  /** Converts display positions, used by public methods, to stored indices, used by private methods. */
  readonly #positions: Positions
  /** Returns a suggestion id for formatting, or for text that is not next to one of this user's suggestions. */
  readonly #newId: () => string

  /** Use `suggest(text, author)`. @internal */
  constructor(text: RichText, { by, atMs }: Suggester, newId: () => string = () => text.parts.newId()) {
    this.#newId = newId
    this.#stored = new StoredSuggestions(text)
    this.#author = { by, atMs }
    this.#own = new OwnFormatting(this.#stored, this.#author)
    this.#positions = text[$.positions]
  }

  /** An equivalent instance whose positions are indices in the stored text. */
  get #inStored(): Suggesting {
    return new Suggesting(this.#text, this.#author)
  }

  get #text(): RichText {
    return this.#stored.text
  }

  /**
   * Suggests inserting text, starting a new block at each line break. Text in or next to one of this user's suggestions
   * extends that suggestion. Throws `CORE_POSITION_INVALID`.
   */
  insert(position: number, text: string, marks?: Marks): void {
    this.#check(position, position)
    if (text !== '') this.#positions.edit(position, position, text, (at) => this.#insert(at, text, marks))
  }

  #insert(position: number, text: string, marks?: Marks): void {
    const { writer } = this.#stored
    const { id, value } = this.#suggestionAt(position, position, INSERTED)
    const name = INSERTED + id
    const to = position + text.length
    typeAt(writer, position, text, { suggestion: name })
    const isInside = this.#mine({ start: position, end: to }).some(
      (part) => part.name === name && isWithin({ start: position, end: to }, part.ranges),
    )
    if (!isInside) this.#stored.write(name, value, position, to)
    for (const [mark, shall] of Object.entries(marks ?? {})) this.#text.mark(position, to, mark, shall)
  }

  /**
   * Suggests deleting text. This user's own suggested insertions are deleted immediately. Returns the number of code
   * units that remain in the text. Throws `CORE_POSITION_INVALID`.
   */
  delete(position: number, count: number): number {
    this.#check(position, position + count)
    return this.#positions
      .ranges(position, position + count)
      .reduceRight((left, range) => left - this.#delete(range), count)
  }

  /** Returns the number of code units that were deleted immediately. */
  #delete(all: Range): number {
    const own = cut(this.#inserted(all), all)
    const struck = this.#stored.textAround(all).flatMap(({ name, ranges }) => (name[0] === STRUCK ? ranges : []))
    const rest = without(all, joinRanges([...own, ...struck]))
    const [first, last] = [rest[0], rest.at(-1)]
    if (first && last) {
      const { id, value } = this.#suggestionAt(all.start, all.end, STRUCK)
      this.#stored.write(STRUCK + id, value, first.start, last.end)
    }
    this.#stored.delete(own)
    return own.reduce((sum, { start, end }) => sum + end - start, 0)
  }

  /**
   * Suggests applying a mark, or removing it if `value` is null. This user's own suggested insertions are formatted
   * immediately. Throws `CORE_POSITION_INVALID`.
   */
  mark(from: number, to: number, name: string, value: JsonValue = true): void {
    this.#check(from, to)
    for (const range of this.#positions.ranges(from, to)) this.#mark(range, name, value)
  }

  #mark(all: Range, name: string, value: JsonValue): void {
    const own = cut(this.#inserted(all), all)
    this.#own.takeBack(all, ({ mark }) => mark === name)
    for (const { start, end } of own) this.#text.mark(start, end, name, value)
    for (const range of without(all, own)) {
      const present = markValues(this.#inStored.#blocksAt(range.start, range.end), range, name)
      const isEverywhere = (one: JsonValue): boolean => present.every(([, each]) => isSameJson(each, one))
      if (isEverywhere(value)) continue
      const was = present[0]?.[1] ?? null
      this.#format(range, { mark: name, value, ...(isObject(value) && isEverywhere(was) && { was }) })
    }
  }

  /** Suggests another type for the blocks that a range touches. */
  setBlocks(from: number, to: number, head: NodeHead): void {
    this.#check(from, to)
    for (const block of this.#blocksAt(from, to)) this.#setBlock(block, head)
  }

  /** Suggests wrapping the blocks that a range touches in containers, outermost first, such as a list and an item. */
  wrap(from: number, to: number, ...heads: NodeHead[]): void {
    const wrappers = heads.map((head): Wrapper => ({ ...head, ref: head }))
    this.#surround(from, to, (inside) => [...inside, ...wrappers])
  }

  /** Suggests lifting the blocks that a range touches out of their innermost containers. */
  unwrap(from: number, to: number, count = 1): void {
    this.#surround(from, to, (inside) => inside.slice(0, Math.max(0, inside.length - count)))
  }

  #surround(from: number, to: number, change: (inside: readonly Wrapper[]) => readonly Wrapper[]): void {
    this.#check(from, to)
    const blocks = this.#blocksAt(from, to)
    const surrounded = blocks.map(({ inside }) => ({ present: inside, wanted: change(inside) }))
    const paths = nameContainers(surrounded, this.#text.parts.newId)
    this.#inStored.putInto(blocks.map((block, i) => ({ block, inside: paths[i] as NamedWrapper[] })))
  }

  /** Suggests moving blocks into containers. The moves are accepted or rejected together. */
  putInto(blocks: readonly SurroundedBlock[]): void {
    const id = this.#text.parts.newId()
    for (const { block, inside } of blocks) {
      const start = this.#positions.stored(block.from) - 1
      const range = { start, end: start + 1 + block.to - block.from }
      this.#own.takeBack(range, isMove)
      if (this.hasInserted(block)) this.#stored.putInto(range, inside)
      else if (!isSamePath(block.inside, inside)) this.#own.write(id, range, { inside })
    }
  }

  /** Returns the blocks between two positions. Their `from` and `to` are indices in the stored text. */
  #blocksAt(from: number, to: number): PlacedBlock[] {
    const ends = [from, to].map((position) => this.#positions.blockAt(position))
    return this.#text.slice(Math.min(...ends), Math.max(...ends) + 1)
  }

  /** Suggests replacing the blocks `[first, end)`. Intended for editor bindings; see `RichText.replace`. */
  replace(first: number, end: number, wanted: readonly Block[], options: ReplaceOptions): Replaced {
    const cells = suggestCells(this.#text, this.#author, [first, end], wanted, options)
    if (cells) return cells
    if (this.#inStored.#changeContainers(first, end, wanted)) return { caret: undefined }
    const positions = this.#positions
    const [at, caret] = [options.at, options.caret].map((each) => (each === undefined ? each : positions.stored(each)))
    // All parts of one edit, such as both ends of a move, are accepted or rejected together.
    let id: string | undefined
    const editId = (): string => (id ??= this.#newId())
    const by = new Suggesting(this.#text, this.#author, editId)
    const done = suggestPieces({ text: this.#text, by, own: this.#own, editId }, [first, end], wanted, {
      ...options,
      at,
      caret,
    })
    if (!done.hidden) return done
    const [shown, from, to] = [done.caret, done.hidden.from, done.hidden.to].map((index = 0) => positions.shown(index))
    return { ...done, caret: shown, hidden: { from, to } } as Replaced
  }

  /**
   * Suggests in-place container changes. Returns false if the edit is of another kind, or affects only blocks that this
   * user has suggested inserting.
   */
  #changeContainers(first: number, end: number, wanted: readonly Block[]): boolean {
    const changed = containerChanges(this.#text, this.#text.slice(first, end), wanted)
    const existing = changed.filter(({ block }) => !this.hasInserted(block))
    if (existing.length > 0) suggestContainerChanges(this.#own, existing)
    return existing.length > 0
  }

  /** Suggests deleting characters by id and inserting text in their place. See `RichText.replaceIds`. */
  replaceIds(before: string | undefined, ids: readonly string[], text: string): void {
    const { text: units } = this.#text.parts
    const last = ids.findLast((id) => id && units.positionOf(id) !== undefined) ?? before
    this.insert(last === undefined ? 0 : this.#positions.shown(last ? units.resolveCursor(`<${last}`) : 0), text)
    for (const id of ids) {
      const position = id ? units.positionOf(id) : undefined
      if (position !== undefined) this.#inStored.delete(position, 1)
    }
  }

  #setBlock(block: PlacedBlock, { type, attrs = {} }: NodeHead): void {
    const marker = { start: block.from - 1, end: block.from }
    this.#own.takeBack({ ...marker, end: block.to }, (value) => value.block !== undefined)
    if (isWithin(marker, this.#inserted(marker))) {
      this.#text.setBlocks(block.from, block.from, { type, attrs })
      return
    }
    const range = { start: block.from - 1, end: block.to }
    if (!isSameHead(block, { type, attrs })) this.#format(range, { block: { type, attrs }, was: headJson(block) })
  }

  #check(from: number, to: number): void {
    const { text } = this.#text.parts
    this.#positions.check(from, to)
    for (const border of [from, to]) {
      const at = this.#positions.stored(border)
      const isInside = at > 0 && isSecondHalf(text.slice(at - 1, at + 1), 1)
      if (isInside) refuse('CORE_POSITION_INVALID', `index ${border} splits a surrogate pair`)
    }
  }

  /** Returns this user's suggested insertions and deletions that touch a range. */
  #mine(range: Range): StoredPart[] {
    return this.#stored.textAround(range).filter(({ value }) => value.by === this.#author.by)
  }

  #inserted(range: Range): Range[] {
    return joinRanges(this.#mine(range).flatMap(({ name, ranges }) => (name[0] === INSERTED ? ranges : [])))
  }

  /** Whether a block's start marker is one of this user's suggested insertions. */
  hasInserted(block: Pick<PlacedBlock, 'from'>): boolean {
    const end = this.#positions.stored(block.from)
    const border = { start: end - 1, end }
    return isWithin(border, this.#inserted(border))
  }

  /** Returns this user's suggestion that touches a range, or a new one, so that adjacent edits are grouped. */
  #suggestionAt(from: number, to: number, kind: string): { readonly id: string; readonly value: SuggestionValue } {
    const isBeside = ({ start, end }: Range): boolean => start <= to && end >= from
    // A cell suggestion is extended only by text typed inside its cells.
    const isInCell = ({ start, end }: Range): boolean => start < from && end >= to
    const found = this.#mine({ start: from, end: to }).find(({ name, value, ranges }) =>
      value.cells ? name[0] === INSERTED && kind === INSERTED && ranges.some(isInCell) : ranges.some(isBeside),
    )
    if (found && !this.#isSettled(kind + found.id, from, to)) return found
    return { id: this.#newId(), value: this.#author }
  }

  /** Whether a suggestion has been resolved in part of a range. That is permanent, so new edits there need a new id. */
  #isSettled(suggestion: string, start: number, end: number): boolean {
    const here = this.#stored.index.formats.over(start, end)
    return here.some(({ name, value, from, to }) => name === suggestion && value === null && from <= end && to >= start)
  }

  #format(range: Range, formatting: Partial<SuggestionValue>): void {
    this.#own.write(this.#newId(), range, formatting)
  }
}
