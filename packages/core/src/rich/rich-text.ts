/**
 * Rich text: blocks of formatted text, nested in lists, quotes and other containers. It is stored as a text, a map of
 * formats and a map of containers, so generic tools preserve it. Each format uses about 60 bytes.
 *
 * Positions are indices into `toString()`, except that they also count embeds and suggested text.
 *
 * Conflicts: all concurrent typing is kept, even in a concurrently deleted block. Where formats overlap, the later one
 * wins. Text typed inside a formatted range gets that format. Both halves of a split block keep its type.
 */

import { isSameJson } from '../codec/difference.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import type { Text } from '../types/text.ts'
import { keepOrder } from './block-order.ts'
import { replaceBlocks, type WriteOptions } from './block-writer.ts'
import {
  type Attributes,
  type Block,
  copyHead,
  copyRun,
  EMBED,
  headOf,
  MARKER,
  type Marks,
  type NodeHead,
  type PlacedBlock,
  type Wrapper,
} from './blocks.ts'
import { FormatWriter } from './format-writer.ts'
import type { Format } from './formats.ts'
import { EMBEDDED, INSERTED, isMark, REMOVED } from './names.ts'
import { overlappingNames } from './overlapping.ts'
import { Positions } from './positions.ts'
import { RichIndex, type RichParts } from './rich-index.ts'
import type { Range } from './runs.ts'
import { leaveOut, replacedBySuggestions, type SuggestedCells, suggestedCells, suggestedRanges } from './suggested.ts'
import { alignTables } from './tables/align.ts'
import { overrideLabels } from './tables/edit.ts'
import { settleTables } from './tables/settle.ts'
import { arrangedWithout } from './tables/suggested-lines.ts'
import { fromTree, type RichNode, toTree } from './tree.ts'
import { typeAt } from './type-at.ts'

/** How a mark behaves when text is typed at its end, or when it overlaps another mark of the same type. */
export type MarkKind = 'grows' | 'ends' | 'overlaps'

/** Options of `richText`. */
export interface RichTextOptions {
  /**
   * The behaviour of each mark type. `grows` (the default) extends over text typed at its end, like bold. `ends` does
   * not, like links. `overlaps` allows overlapping marks, like comments; each needs a unique `id` attribute.
   */
  readonly marks?: Readonly<Record<string, MarkKind>>
  /** Additional inline node types. */
  readonly inline?: readonly string[]
}

/** The containers from which a `RichText` is constructed. */
export interface StoredParts extends RichParts {
  /** Returns a view whose positions are indices in the stored text, which block moves do not affect. */
  storedView(): RichText
}

/** A whole rich text, in the JSON format of ProseMirror. */
export type RichDocument = {
  /** The node type of the root. */
  readonly type: 'doc'
  /** Attributes of the text as a whole. */
  readonly attrs?: Attributes
  /** The top-level blocks, in order. */
  readonly content: readonly RichNode[]
}

const MARKS: Readonly<Record<string, MarkKind>> = { link: 'ends', code: 'ends', comment: 'overlaps' }
const INLINE: readonly string[] = ['hard_break', 'hardBreak', 'image', 'mention', 'emoji']

/**
 * The handle of a `richText()` field: blocks of formatted text, nested in lists, quotes and tables. Positions are
 * indices into `toString()`, but also count embeds and suggested text. All concurrent typing is kept.
 */
export class RichText extends Handle {
  readonly #parts: StoredParts
  readonly #text: Text
  readonly #index: RichIndex
  readonly #formats: FormatWriter
  readonly #positions: Positions
  readonly #options: RichTextOptions

  /** Called by the `richText` spec. @internal */
  constructor(parts: RichParts, options: RichTextOptions = {}, isStored = false) {
    super()
    const { text, formats, newId } = parts
    this.#text = text
    this.#parts = { ...parts, storedView: () => new RichText(parts, options, true) }
    this.#options = options
    this.#index = RichIndex.of(parts)
    // Deletion formats grow, so that text typed concurrently at the end of a deleted block stays in that block.
    const grows = (name: string): boolean => name === REMOVED || (isMark(name) && this.#kindOf(name) === 'grows')
    this.#formats = new FormatWriter(this.#index, formats, newId, grows)
    this.#positions = new Positions(this.#index, isStored ? undefined : this.#formats)
  }

  /** @internal */
  get [$.positions](): Positions {
    return this.#positions
  }

  /** The underlying containers. @internal */
  get parts(): StoredParts {
    return this.#parts
  }

  #kindOf(name: string): MarkKind {
    const [type = ''] = name.split('/')
    return this.#options.marks?.[type] ?? MARKS[type] ?? 'grows'
  }

  /** The length in UTF-16 code units, counting one for each boundary between blocks. */
  get length(): number {
    return this.#positions.length
  }

  /** Returns the plain text, one line per block. Embeds and suggested text are omitted but still occupy positions. */
  override toString(): string {
    const [blocks, ranges, cells] = this.#withSuggested()
    return leaveOut(this.#index, blocks, ranges, cells)
      .map(({ runs }) => runs.map(({ text, embed }) => (embed ? '' : text)).join(''))
      .join('\n')
  }

  /** Returns the blocks in display order, with their formatted text and positions. Includes suggested insertions. */
  blocks(): PlacedBlock[] {
    return this.slice(0, this.#index.size)
  }

  /** Returns a node tree in ProseMirror's JSON format. Suggestions are omitted until they are accepted. */
  toJSON(): RichDocument {
    const head = headOf({ type: 'doc', attrs: this.#index.containers.documentAttributes() })
    return { ...head, type: 'doc', content: toTree(arrangedWithout(this.#parts, ...this.#withSuggested())) }
  }

  /** Returns all blocks, and the ranges and cells that are suggested insertions. */
  #withSuggested(): [blocks: PlacedBlock[], ranges: Range[], cells: SuggestedCells[]] {
    const { suggested } = this.#index
    return [
      this.#parts.storedView().blocks(),
      suggestedRanges(suggested, INSERTED),
      suggestedCells(suggested, INSERTED),
    ]
  }

  /**
   * Inserts text, starting a new block at each line break. The text gets `marks`, or by default the surrounding
   * formatting. Throws `CORE_POSITION_INVALID`.
   */
  insert(position: number, text: string, marks?: Marks): void {
    this.#positions.check(position, position)
    if (text === '') return
    this.#positions.edit(position, position, text, (at) => {
      typeAt(this.#formats, at, text)
      if (marks) this.#setMarks(at, at + text.length, marks)
    })
  }

  /** Inserts an object, such as an image. */
  embed(position: number, { type, attrs }: NodeHead): void {
    const value = normalizeJson({ type, ...(attrs && { attrs }) } as JsonValue)
    this.insert(position, EMBED)
    this.#format(position, position + 1, EMBEDDED, value)
  }

  /** Deletes text. Deleting a block boundary joins the two blocks. Throws `CORE_POSITION_INVALID`. */
  delete(position: number, count: number): void {
    const positions = this.#positions
    const to = position + count
    positions.check(position, to)
    let ranges: Range[] = []
    positions.edit(position, to, '', () => {
      ranges = positions.ranges(position, to).reverse()
      for (const { start, end } of ranges) this.#text.delete(start, end - start)
    })
    if (ranges.length > 1) this.#join(this.blockAt(position), ranges.length)
  }

  /** Joins blocks that are not adjacent in the stored text, by copying their text into one of the blocks. */
  #join(first: number, count: number): void {
    const blocks = this.slice(first, first + count)
    const joined = { ...(blocks[0] as Block), runs: blocks.flatMap(({ runs }) => runs) }
    keepOrder(this.#formats, () => replaceBlocks(this.#formats, first, first + count, [joined]))
  }

  /** Applies a mark to the range `[from, to)`. A null value removes the mark. Throws `CORE_POSITION_INVALID`. */
  mark(from: number, to: number, name: string, value: JsonValue = true): void {
    this.#positions.check(from, to)
    if (!isMark(name)) refuse('CORE_VALUE_INVALID', 'a mark name must start with a letter')
    const isAmbiguous = this.isOverlapping(name) && !name.includes('/')
    const present = isAmbiguous ? this.#positions.ranges(from, to).flatMap((range) => this.#formatsIn(range)) : []
    for (const each of overlappingNames(name, value, present)) this.#format(from, to, each, value)
  }

  #formatsIn({ start, end }: Range): Format[] {
    return this.#index.formats.over(start, end).filter(({ from, to }) => from < end && to > start)
  }

  #format(first: number, last: number, name: string, value: JsonValue): void {
    for (const { start: from, end: to } of this.#positions.ranges(first, last)) {
      if (from < to) this.#formats.write({ name, value, from, to })
    }
  }

  #setMarks(from: number, to: number, marks: Marks): void {
    const shown = this.#index.blocks(this.#index.blockAt(from), this.#index.blockAt(to) + 1)
    const names = new Set([
      ...Object.keys(marks),
      ...shown.flatMap(({ runs }) => runs.flatMap((run) => Object.keys(run.marks))),
    ])
    this.#formats.writeAll([...names].map((name) => ({ name, value: marks[name] ?? null, from, to })))
  }

  /** Sets the type and attributes of the blocks that a range touches. */
  setBlocks(from: number, to: number, head: NodeHead): void {
    this.#change(from, to, (blocks) => blocks.map((block) => ({ ...block, attrs: {}, ...head })))
  }

  /** Wraps the blocks that a range touches in containers, given outermost first, such as a list and an item. */
  wrap(from: number, to: number, ...heads: NodeHead[]): void {
    this.#change(from, to, (blocks) => {
      const wrappers = heads.map((head): Wrapper => ({ ...head, ref: head }))
      return blocks.map((block) => ({ ...block, inside: [...block.inside, ...wrappers] }))
    })
  }

  /** Takes the blocks that a range touches out of their innermost containers. */
  unwrap(from: number, to: number, count = 1): void {
    this.#change(from, to, (blocks) =>
      blocks.map((block) => ({ ...block, inside: block.inside.slice(0, Math.max(0, block.inside.length - count)) })),
    )
  }

  /** Deletes the blocks that a range touches. Text typed in them concurrently is kept. */
  deleteBlocks(from: number, to: number): void {
    this.#change(from, to, () => [])
  }

  #change(from: number, to: number, change: (blocks: readonly PlacedBlock[]) => readonly Block[]): void {
    this.#positions.check(from, to)
    const [first, last] = [this.blockAt(from), this.blockAt(to)].sort((a, b) => a - b) as [number, number]
    replaceBlocks(this.#formats, first, last + 1, change(this.slice(first, last + 1)))
  }

  /**
   * Replaces the content with a node tree. Only the difference is written, so concurrent edits are kept. If anything
   * differs, suggested insertions are removed.
   */
  set({
    attrs,
    content = [],
  }: {
    readonly attrs?: Attributes | undefined
    readonly content?: readonly RichNode[]
  }): void {
    this.#index.containers.setDocumentAttributes(attrs ?? {})
    settleTables(this)
    const suggested = suggestedRanges(this.#index.suggested, INSERTED)
    if (suggested.length > 0 && isSameJson(this.toJSON().content as JsonValue, content as JsonValue)) return
    const replaced = isReproducible(this.#text) ? [] : replacedBySuggestions(this.#index.suggested)
    for (const format of replaced) this.#formats.remove(format)
    for (const { start, end } of suggested.reverse()) {
      const from = Math.max(0, start)
      this.#text.delete(from, Math.min(end, this.#text.length) - from)
    }
    const embedded = this.#index.blocks().flatMap(({ runs }) => runs.flatMap(({ embed }) => embed?.type ?? []))
    const inline = new Set([...INLINE, ...(this.#options.inline ?? []), ...embedded])
    const blocks = fromTree(
      content,
      (type) => inline.has(type),
      (type) => this.isOverlapping(type),
    )
    alignTables(this, blocks)
    replaceBlocks(this.#formats, 0, this.#index.size, blocks)
    overrideLabels(this)
  }

  /** Deletes all content. Concurrent insertions are kept. */
  clear(): void {
    this.set({})
  }

  /** Replaces the blocks `[first, end)`, writing only the difference. Intended for editor bindings. */
  replace(first: number, end: number, blocks: readonly Block[], options?: WriteOptions): void {
    replaceBlocks(this.#formats, first, end, blocks, {
      ...options,
      at: options?.at && this.#positions.stored(options.at),
    })
  }

  /** Whether marks of a type may overlap. Such marks appear in blocks as `type/id`. */
  isOverlapping(type: string): boolean {
    return this.#kindOf(type) === 'overlaps'
  }

  /** One object per block, whose identity changes only when the block does. Lets editors skip unchanged blocks. */
  get versions(): readonly object[] {
    return this.#index.versions()
  }

  /** An object whose identity changes when a container changes. */
  get structure(): object {
    return this.#index.containers.version
  }

  /** Returns the index of the block that contains a position. */
  blockAt(position: number): number {
    return this.#positions.blockAt(position)
  }

  /** Returns copies of the blocks `[first, end)`. */
  slice(first: number, end: number): PlacedBlock[] {
    if (first < 0 || end < 0) return this.blocks().slice(first, end)
    const spans = this.#positions.slice(first, end)
    return this.#index.blocks(first, end).map(({ inside, from, to, type, attrs, runs }, i) => {
      const at = spans?.[i]?.at ?? from
      return {
        from: at,
        to: at + to - from,
        type,
        attrs: { ...attrs },
        runs: runs.map(copyRun),
        inside: this.#index.containers.around(inside).map(copyHead),
      }
    })
  }

  /** Returns the stable ids of the characters in `[from, to)`. The first stored block's start has the id `''`. */
  idsAt(from: number, to: number): string[] {
    return Array.from({ length: to - from }, (_, i) => {
      const end = this.#positions.stored(from + i + 1)
      return end === 0 ? '' : this.#text.idAt(end - 1)
    })
  }

  /** Deletes characters by id, and inserts text after the id `before` or at the start. Safe across remote edits. */
  replaceIds(before: string | undefined, ids: readonly string[], text: string): void {
    const insert = () => this.#text.insertAfter((before ?? this.idsAt(-1, 0)[0]) || undefined, text)
    if (text.includes(MARKER) && !isReproducible(this.#text)) keepOrder(this.#formats, insert, true)
    else if (text !== '') insert()
    for (const id of ids) if (id !== '') this.#text.deleteById(id)
  }

  /** Returns a cursor string that stays next to the same character during edits. See `Text.cursorAt`. */
  cursorAt(position: number, stick?: 'following' | 'former'): string {
    return this.#text.cursorAt(this.#positions.stored(position), stick)
  }

  /** Returns the current position of a cursor. */
  resolveCursor(cursor: string): number {
    return this.#positions.shown(this.#text.resolveCursor(cursor))
  }
}
