/** Lists, accepts and rejects the suggestions in a rich text. */

import { isSameJson } from '../../codec/difference.ts'
import type { JsonValue } from '../../codec/json.ts'
import * as $ from '../../kernel/members.ts'
import { pushTo } from '../../lists.ts'
import type { Text } from '../../types/text.ts'
import { blockSpans } from '../block-spans.ts'
import type { PlacedBlock } from '../blocks.ts'
import { MARKER, type NodeHead, type Run } from '../blocks.ts'
import { FORMATTED, INSERTED, REMOVED, STRUCK } from '../names.ts'
import { shownOrder } from '../order.ts'
import type { Positions, Span } from '../positions.ts'
import type { RichDocument, RichText } from '../rich-text.ts'
import { addRun, type Range } from '../runs.ts'
import { covers, joinRanges, neededBorders, suggestedCells, without } from '../suggested.ts'
import { cellsAround, spanOf } from '../tables/grid.ts'
import { settleTables, storeArrangement } from '../tables/settle.ts'
import { arrangedWithout } from '../tables/suggested-lines.ts'
import { toTree } from '../tree.ts'
import { acceptedHead, acceptedValue, markValues } from './accepted.ts'
import { acceptChange, changedContainer } from './container-changes.ts'
import { type StoredPart, StoredSuggestions } from './stored.ts'

/** The effect of a suggestion on one range of the text. */
export interface SuggestedPart {
  /** What accepting the suggestion does to the range. */
  readonly kind: 'insertion' | 'deletion' | 'formatting'
  /** The position at which the range starts. */
  readonly from: number
  /** The position at which the range ends, exclusive. */
  readonly to: number
  /** The text in the range, with a line break for each block boundary. */
  readonly text: string
  /** For a mark suggestion: the mark's name and new value. A null value removes the mark. */
  readonly mark?: string
  /** The suggested value of `mark`, or null to remove the mark. */
  readonly value?: JsonValue
  /** The suggested block type and attributes. */
  readonly block?: NodeHead
  /** The suggested containers, outermost first, such as a list and its item. Empty for the top level. */
  readonly inside?: readonly NodeHead[]
}

/** One user's suggested edit, which is accepted or rejected as a whole. */
export interface Suggestion {
  /** Identifies the suggestion when accepting or rejecting it. */
  readonly id: string
  /** The author's name or user id, as supplied by their editor. */
  readonly by: string
  /** Milliseconds since 1970. */
  readonly atMs: number
  /** The ranges that the suggestion affects. */
  readonly parts: readonly SuggestedPart[]
}

const KINDS = { [INSERTED]: 'insertion', [STRUCK]: 'deletion', [FORMATTED]: 'formatting' } as const

/** Lists, accepts and rejects the suggestions in a rich text. Returned by `suggestions(text)`. */
export class Suggestions {
  readonly #stored: StoredSuggestions
  readonly #positions: Positions

  /** Use `suggestions(text)`. @internal */
  constructor(text: RichText) {
    this.#stored = new StoredSuggestions(text)
    this.#positions = text[$.positions]
  }

  /** All pending suggestions, in text order. */
  get all(): readonly Suggestion[] {
    const found = new Map<string, Suggestion>()
    const spans = blockSpans(this.#positions) ?? [{ from: 0, to: this.#stored.text.length, at: 0 }]
    for (const part of this.#stored.parts()) {
      const { by, atMs } = part.value
      const { parts } = found.get(part.id) ?? { parts: [] }
      found.set(part.id, { id: part.id, by, atMs, parts: [...parts, ...this.#partsOf(part, spans)] })
    }
    return [...found.values()].sort((a, b) => (a.parts[0]?.from ?? 0) - (b.parts[0]?.from ?? 0))
  }

  #partsOf({ name, value, ranges }: StoredPart, spans: readonly Span[]): SuggestedPart[] {
    const { by: _by, atMs: _atMs, cells: _cells, was: _was, changes: _changes, ...formatting } = value
    const { text } = this.#stored.index
    const kind = KINDS[name[0] as keyof typeof KINDS]
    return ranges.flatMap((range) => piecesOf(text, spans, range).map((piece) => ({ kind, ...piece, ...formatting })))
  }

  /** Accepts one suggestion, or all if `id` is omitted. A deletion does not remove concurrently inserted text. */
  accept(id?: string): void {
    const { text } = this.#stored
    const changes = this.#select(id).flatMap(({ value }) => value.changes ?? [])
    const resizesCells = changes.some(({ label }) => label) || this.#mayShrinkCells(id, STRUCK)
    if (resizesCells) settleTables(text)
    for (const change of changes) acceptChange(text, change)
    const parts = this.#select(id)
    for (const { name, ranges } of parts) if (name[0] === INSERTED) this.#stored.keep(name, ranges)
    const rangesOf = this.#stored.follow()
    for (const part of parts) if (part.name[0] === FORMATTED) this.#format(part, rangesOf)
    this.#delete(id, STRUCK)
    if (resizesCells) storeArrangement(text)
  }

  /** Rejects one suggestion, or all if `id` is omitted. */
  reject(id?: string): void {
    const resizesCells = this.#mayShrinkCells(id, INSERTED)
    if (resizesCells) settleTables(this.#stored.text)
    const parts = this.#select(id)
    for (const { name, ranges } of parts) if (name[0] !== INSERTED) this.#stored.keep(name, ranges)
    this.#delete(id, INSERTED)
    if (resizesCells) storeArrangement(this.#stored.text)
  }

  /**
   * Whether a deletion may shrink merged cells. If so, their new row and column spans must be stored in the same
   * change, because undo and older releases rely on them.
   */
  #mayShrinkCells(id: string | undefined, kind: string): boolean {
    const deletesCells = this.#select(id).some(({ name, value }) => name[0] === kind && value.cells)
    const cells = deletesCells ? this.#stored.text.blocks().flatMap(cellsAround) : []
    return cells.flatMap(spanOf).some((span) => span > 1)
  }

  #select(id: string | undefined): StoredPart[] {
    return this.#stored.parts().filter((part) => id === undefined || part.id === id)
  }

  #delete(id: string | undefined, kind: string): void {
    // Recomputed on each use, because every deletion shifts the remaining parts.
    const parts = (): StoredPart[] => this.#select(id).filter(({ name }) => name[0] === kind)
    this.#stored.deleteCells(parts().filter(({ value }) => value.cells))
    const all = joinRanges(parts().flatMap(({ ranges }) => ranges))
    const needed = all.length > 0 ? neededBorders(this.#stored.text.blocks(), all) : []
    for (const { name, ranges } of parts())
      this.#stored.clear(
        name,
        needed.filter(({ start }) => covers(ranges, start)),
      )
    this.#stored.delete(all.flatMap((range) => without(range, needed)))
  }

  #format({ name, value: suggested }: StoredPart, rangesOf: (name: string) => Range[]): void {
    const { mark, value = null, block, inside, was, changes } = suggested
    const { text, index } = this.#stored
    const ranges = rangesOf(name)
    const mayBeLoose =
      inside && index.rare.some((format) => format.name === REMOVED && format.from < format.to && format.from >= 0)
    const blocks = block || mayBeLoose ? index.blocks() : []
    const retyped = block && retypedBy(blocks, ranges)
    for (const [i, { from, isLoose }] of blocks.entries()) {
      // Rewrite a deleted block to restore its start marker. Until then, its deletion format determines its container.
      if (retyped ? retyped.has(from) : isLoose && covers(ranges, from - 1))
        text.replace(
          i,
          i + 1,
          text.slice(i, i + 1).map((each) => (block ? { ...each, ...acceptedHead(each, was, block) } : each)),
        )
    }
    for (const { start, end } of rangesOf(name).reverse()) {
      if (inside && !changes) this.#stored.putInto({ start, end }, inside)
      if (mark !== undefined) this.#mark({ start, end }, mark, was, value)
    }
    // Look up the ranges again: restoring a deleted block's marker above may have shifted them.
    this.#stored.clear(name, rangesOf(name))
  }

  #mark(range: Range, name: string, was: JsonValue | undefined, wanted: JsonValue): void {
    const { text, index } = this.#stored
    const present = markValues(text.slice(index.blockAt(range.start), index.blockAt(range.end) + 1), range, name)
    text.mark(range.start, range.end, name, wanted)
    for (const [{ start, end }, value] of present) {
      const merged = acceptedValue(value, was, wanted)
      if (!isSameJson(merged, wanted)) text.mark(start, end, name, merged)
    }
  }

  /** Returns the document as if all suggestions were accepted. `RichText.toJSON` treats them as rejected. */
  toJSON(): RichDocument {
    const { text } = this.#stored
    const parts = this.#stored.parts()
    const struck = joinRanges(parts.flatMap(({ name, ranges }) => (name[0] === STRUCK ? ranges : [])))
    const formatted = parts.filter(({ name }) => name[0] === FORMATTED)
    const changes = parts.flatMap(({ value }) => value.changes ?? [])
    const present = text.blocks()
    const retyped = formatted.map(({ value, ranges }) => value.block && retypedBy(present, ranges))
    const blocks = present
      .map((block) => formatted.reduce((changed, part, i) => this.#formatted(changed, part, retyped[i]), block))
      .map((block) => ({ ...block, inside: block.inside.map((each) => changes.reduce(changedContainer, each)) }))
    const cells = suggestedCells(this.#stored.index.suggested, STRUCK)
    return {
      type: 'doc',
      content: toTree(arrangedWithout(text.parts, this.#inOrder(blocks, formatted), struck, cells)),
    }
  }

  /** Sorts previewed blocks into the display order that their new containers would give them. */
  #inOrder(blocks: readonly PlacedBlock[], formatted: readonly StoredPart[]): readonly PlacedBlock[] {
    const { index } = this.#stored
    const byLine = new Map<number, PlacedBlock[]>()
    for (const block of blocks) pushTo(byLine, index.lines.at(block.from).index, block)
    // A hidden first line has no block, but its containers still affect the order.
    const moved = formatted.findLast(({ value, ranges }) => value.inside && !value.changes && covers(ranges, -1))
    const aroundFirst = moved?.value.inside
      ? this.#stored.pathOf(moved.value.inside)
      : index.containers.around(index.blocksOf([0])[0]?.inside)
    const order = shownOrder(index, (line) => byLine.get(line)?.[0]?.inside ?? aroundFirst)
    return (order ?? [...index.lines.all.keys()]).flatMap((line) => byLine.get(line) ?? [])
  }

  /** Returns a preview of a block with a formatting suggestion applied. */
  #formatted(
    block: PlacedBlock,
    { value: { mark, value = null, block: head, inside, was, changes }, ranges }: StoredPart,
    retyped: ReadonlySet<number> | undefined,
  ): PlacedBlock {
    let changed = head && retyped?.has(block.from) ? { ...block, ...acceptedHead(block, was, head) } : block
    for (const { start, end } of ranges) {
      const hasBorder = start < block.from && end >= block.from
      if (inside && !changes && hasBorder) changed = { ...changed, inside: this.#stored.pathOf(inside) }
      if (mark !== undefined && start < block.to && end > block.from) {
        changed = { ...changed, runs: markRuns(changed, { start, end }, mark, { was, value }) }
      }
    }
    return changed
  }
}

/**
 * Returns the start positions of the blocks that get a suggested type: the original block and any blocks split from it.
 * An image or code block inserted between them keeps its type.
 */
function retypedBy(blocks: readonly Pick<PlacedBlock, 'from' | 'type'>[], ranges: readonly Range[]): Set<number> {
  const covered = blocks.filter(({ from }) => covers(ranges, from - 1)).sort((a, b) => a.from - b.from)
  return new Set(covered.flatMap(({ from, type }) => (type === covered[0]?.type ? from : [])))
}

type Piece = Pick<SuggestedPart, 'from' | 'to' | 'text'>

/** Maps a stored range to display ranges. There are several if its blocks were moved apart. */
function piecesOf(text: Text, spans: readonly Span[], range: Range): Piece[] {
  const pieces: Piece[] = []
  for (const { from, to, at } of spans) {
    const [start, end] = [Math.max(range.start, from - Math.min(at, 1)), Math.min(range.end, to)]
    // Allow an empty range for a suggestion that covers only the first block's implicit start marker.
    if (start > end || (start === end && range.start !== from - 1)) continue
    const last = pieces.at(-1)?.to === start - from + at ? pieces.pop() : undefined
    const units = (start < from ? MARKER : '') + text.slice(Math.max(start, from), end)
    pieces.push({ from: last?.from ?? start - from + at, to: end - from + at, text: (last?.text ?? '') + units })
  }
  return pieces
}

function markRuns(
  { from, runs }: Pick<PlacedBlock, 'from' | 'runs'>,
  range: Range,
  mark: string,
  { was, value }: { readonly was: JsonValue | undefined; readonly value: JsonValue },
): Run[] {
  const changed: Run[] = []
  let at = from
  for (const run of runs) {
    const [start, end] = [range.start, range.end].map((border) => Math.min(Math.max(border - at, 0), run.text.length))
    const { [mark]: present, ...others } = run.marks
    const marks = value === null ? others : { ...others, [mark]: acceptedValue(present, was, value) }
    for (const [text, own] of [
      [run.text.slice(0, start), run.marks],
      [run.text.slice(start, end), marks],
      [run.text.slice(end), run.marks],
    ] as const) {
      if (text !== '') addRun(changed, { ...run, text, marks: own })
    }
    at += run.text.length
  }
  return changed
}
