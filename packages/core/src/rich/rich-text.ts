/**
 * Rich text: blocks of formatted text, in lists, quotes and other containers. It is stored as a text, a map of formats and a map of containers, so every tool
 * that reads these types keeps it.
 *
 * For users: positions count the units of the stored text, and one for the border between two blocks. A moved block keeps its positions, so take them from
 * `blocks()`.
 *
 * Conflicts: what several people type is all kept. Of two formats over the same text the later one shows, where they overlap; text that somebody types inside
 * a format has it. Blocks that somebody splits keep their type on both sides. If somebody writes in a block that others delete, that text stays. Space: some
 * 60 bytes per format.
 */
import { isSameJson } from '../codec/difference.ts'
import { type JsonValue, normalizeJson } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import { Handle } from '../kernel/handle.ts'
import { BlockWriter, type WriteOptions } from './block-writer.ts'
import { type Block, EMBED, type Marks, type NodeHead, type Wrapper } from './blocks.ts'
import { FormatWriter } from './format-writer.ts'
import { EMBEDDED, INSERTED, isMark, REMOVED } from './names.ts'
import { RichIndex, type RichParts } from './rich-index.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { leaveOut, suggestedRanges } from './suggested.ts'
import { fromTree, type RichNode, toTree } from './tree.ts'
import { typeAt } from './type-at.ts'

/** How a mark behaves where text is typed at its end, or where it meets another one. */
export type MarkKind = 'grows' | 'ends' | 'overlaps'

export interface RichTextOptions {
  /**
   * Marks that are no usual ones: `grows` (the default) takes in text typed at its end, as bold does; `ends` does not, as links; of those that may overlap, such as
   * comments, each has attributes with an `id` of its own.
   */
  readonly marks?: Readonly<Record<string, MarkKind>>
  /** Nodes that stand within text. */
  readonly inline?: readonly string[]
}

/** A block with the positions at which its text begins and ends. */
export interface PlacedBlock extends Block {
  readonly from: number
  readonly to: number
}

export type RichDocument = { readonly type: 'doc'; readonly content: readonly RichNode[] }

const MARKS: Readonly<Record<string, MarkKind>> = { link: 'ends', code: 'ends', comment: 'overlaps' }
const INLINE: readonly string[] = ['hard_break', 'hardBreak', 'image', 'mention', 'emoji']

export class RichText extends Handle {
  readonly #parts: RichParts
  readonly #index: RichIndex
  readonly #formats: FormatWriter
  readonly #blocks: BlockWriter
  readonly #kinds: Readonly<Record<string, MarkKind>>
  readonly #inline: ReadonlySet<string>

  /** Schemas make it. @internal */
  constructor(parts: RichParts, options: RichTextOptions = {}) {
    super()
    const { text, formats, newId } = parts
    this.#parts = parts
    this.#kinds = { ...MARKS, ...options.marks }
    this.#inline = new Set([...INLINE, ...(options.inline ?? [])])
    this.#index = RichIndex.of(parts)
    // What others write at the end of a deleted block belongs to it.
    const grows = (name: string): boolean => name === REMOVED || (isMark(name) && this.#kindOf(name) === 'grows')
    this.#formats = new FormatWriter(this.#index, formats, newId, grows)
    this.#blocks = new BlockWriter({
      text,
      index: this.#index,
      formats: this.#formats,
    })
  }

  /** What it is stored as. @deprecated Not part of the public API. */
  get parts(): RichParts {
    return this.#parts
  }

  #kindOf(name: string): MarkKind {
    return this.#kinds[name.split('/')[0] as string] ?? 'grows'
  }

  /** Number of units, and borders between blocks. Once blocks were moved, the last one may end elsewhere: see `blocks()`. */
  get length(): number {
    return this.#parts.text.length
  }

  /**
   * The plain text, a line for each block. Suggestions are left out until they are accepted. Its indices are not positions if the text has moved blocks, embeds
   * or suggestions: see `blocks()`.
   */
  override toString(): string {
    return this.#settled()
      .map(({ runs }) => runs.map(({ text, embed }) => (embed === undefined ? text : '')).join(''))
      .join('\n')
  }

  /**
   * The blocks in the order in which they show, each with its formatted text and its positions. A moved block keeps its positions, so these need not ascend.
   * Text that somebody suggests to insert is there, too.
   */
  blocks(): PlacedBlock[] {
    return this.#index.blocks().map((block) => this.#placed(block))
  }

  #placed({ inside, from, to, type, attrs, runs }: StoredBlock): PlacedBlock {
    return { from, to, type, attrs, runs, inside: this.#index.containers.around(inside) }
  }

  /** A tree of nodes, as ProseMirror and its relatives have them. Suggestions are left out until they are accepted. */
  toJSON(): RichDocument {
    return { type: 'doc', content: toTree(this.#settled()) }
  }

  /** The blocks without what is only suggested. */
  #settled(): readonly Block[] {
    return leaveOut(this.#parts.text, this.blocks(), suggestedRanges(this.#index.suggested, INSERTED))
  }

  /**
   * Inserts text; each line break in it begins a block. It has the formatting of the text around it, or the given one. Throws `CORE_POSITION_INVALID`.
   */
  insert(position: number, text: string, marks?: Marks): void {
    this.#check(position, position)
    if (text === '') return
    typeAt(this.#index, this.#formats, position, text)
    if (marks !== undefined) this.#setMarks(position, position + text.length, marks)
  }

  /** Inserts an object, such as an image. */
  embed(position: number, { type, attrs }: NodeHead): void {
    const value = normalizeJson({ type, ...(attrs && { attrs }) } as JsonValue)
    this.insert(position, EMBED)
    this.#formats.write({ name: EMBEDDED, value, from: position, to: position + 1 })
  }

  /** Deletes text. A border between two blocks joins them. Throws `CORE_POSITION_INVALID`. */
  delete(position: number, count: number): void {
    this.#parts.text.delete(position, count)
  }

  /** Formats the text from a unit to before another; null takes the mark away. Throws `CORE_POSITION_INVALID`. */
  mark(from: number, to: number, name: string, value: JsonValue = true): void {
    this.#check(from, to)
    if (!isMark(name)) refuse('CORE_VALUE_INVALID', 'the name of a mark begins with a letter')
    if (from < to) this.#formats.write({ name, value, from, to })
  }

  #setMarks(from: number, to: number, marks: Marks): void {
    const shown = this.#index.blocks(this.#index.blockAt(from), this.#index.blockAt(to) + 1)
    const names = new Set([
      ...Object.keys(marks),
      ...shown.flatMap(({ runs }) => runs.flatMap((run) => Object.keys(run.marks))),
    ])
    this.#formats.writeAll([...names].map((name) => ({ name, value: marks[name] ?? null, from, to })))
  }

  #check(from: number, to: number): void {
    const isWhole = Number.isInteger(from) && Number.isInteger(to)
    if (!isWhole || from < 0 || to < from || to > this.length) {
      refuse('CORE_POSITION_INVALID', `${from} to ${to} is outside a length of ${this.length}`)
    }
  }

  /** Makes the blocks that a range touches of another type. */
  setBlocks(from: number, to: number, head: NodeHead): void {
    this.#change(from, to, (blocks) => blocks.map((block) => ({ ...block, attrs: {}, ...head })))
  }

  /** Puts the blocks that a range touches into a container, or several, the outermost first, such as a list and an item. */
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

  /** Deletes the blocks that a range touches. What others write in them at the same time stays. */
  deleteBlocks(from: number, to: number): void {
    this.#change(from, to, () => [])
  }

  #change(from: number, to: number, change: (blocks: readonly PlacedBlock[]) => readonly Block[]): void {
    this.#check(from, to)
    const [first, last] = [this.#index.blockAt(from), this.#index.blockAt(to)].sort((a, b) => a - b) as [number, number]
    this.#blocks.write(first, last + 1, change(this.slice(first, last + 1)))
  }

  /**
   * Makes the whole text what a tree of nodes says, and writes only what differs, so that the edits of others stay. If anything differs, text that is only
   * suggested is taken away.
   */
  set({ content = [] }: { readonly content?: readonly RichNode[] }): void {
    const suggested = suggestedRanges(this.#index.suggested, INSERTED)
    if (suggested.length > 0 && isSameJson(this.toJSON().content as JsonValue, content as JsonValue)) return
    for (const { start, end } of suggested.reverse()) {
      const from = Math.max(0, start)
      this.delete(from, Math.min(end, this.length) - from)
    }
    const blocks = fromTree(
      content,
      (type) => this.#inline.has(type),
      (type) => this.isOverlapping(type),
    )
    this.#blocks.write(0, this.#index.size, blocks)
  }

  /** Deletes everything. What others write at the same time stays. */
  clear(): void {
    this.set({})
  }

  /** The same for some of the blocks, for editors. */
  replace(first: number, end: number, blocks: readonly Block[], options?: WriteOptions): void {
    this.#blocks.write(first, end, blocks, options)
  }

  /** Which marks may overlap, and stand in blocks as `type/id`. */
  isOverlapping(type: string): boolean {
    return this.#kindOf(type) === 'overlaps'
  }

  /** The blocks as objects that stay the same as long as their content does, for editors. */
  get versions(): readonly object[] {
    return this.#index.versions()
  }

  /** The same of all containers together. */
  get structure(): object {
    return this.#index.containers.version
  }

  /** The number of the block that has a position. */
  blockAt(position: number): number {
    return this.#index.blockAt(position)
  }

  /** Some of the blocks. */
  slice(first: number, end: number): PlacedBlock[] {
    return this.#index.blocks(first, end).map((block) => this.#placed(block))
  }

  /** The ids of units from one to before another: they stay the same while others write. */
  idsAt(from: number, to: number): string[] {
    return Array.from({ length: to - from }, (_, i) => this.#parts.text.idAt(from + i))
  }

  /**
   * Replaces units by their ids with text behind another one, or at the start: for what was typed while others wrote, too.
   */
  replaceIds(before: string | undefined, ids: readonly string[], text: string): void {
    if (text !== '') this.#parts.text.insertAfter(before, text)
    for (const id of ids) this.#parts.text.deleteById(id)
  }

  /** A position that stays beside its neighbour while the text is edited, as text. See `Text.cursorAt`. */
  cursorAt(position: number, stick?: 'following' | 'former'): string {
    return this.#parts.text.cursorAt(position, stick)
  }

  /** The present position of a cursor. */
  resolveCursor(cursor: string): number {
    return this.#parts.text.resolveCursor(cursor)
  }
}
