/**
 * Maps between public positions, which follow the display order, and indices in the stored text, which can have a
 * different order and hidden or missing block boundaries (see `places.ts`, `whole.ts` and `stored-blocks.ts`).
 */
import { refuse } from '../errors.ts'
import { keepOrder } from './block-order.ts'
import { MARKER } from './blocks.ts'
import type { FormatWriter } from './format-writer.ts'
import { reviveBlocks } from './loose-blocks.ts'
import type { RichIndex } from './rich-index.ts'
import type { Range } from './runs.ts'
import type { StoredBlock } from './stored-blocks.ts'
import { joinRanges } from './suggested.ts'

/** A range `from..to` of the stored text, displayed at position `at`. */
export interface Span {
  readonly from: number
  readonly to: number
  readonly at: number
}

export class Positions {
  readonly index: RichIndex
  /** Undefined in a `storedView()`, where positions are indices in the stored text. */
  readonly #writer: FormatWriter | undefined

  constructor(index: RichIndex, writer: FormatWriter | undefined) {
    this.index = index
    this.#writer = writer
  }

  get #isAsStored(): boolean {
    return !this.#writer || this.index.isAsStored
  }

  /** Returns a span for each of the blocks `[first, end)`, or undefined if positions equal stored indices. */
  slice(first: number, end?: number): Span[] | undefined {
    if (this.#isAsStored) return undefined
    const [, block, position] = this.index.seek((_, each) => each <= first)
    return spansOf(this.index.blocks(block, end), position).slice(first - block)
  }

  /** Returns the index and span of the block at or nearest to a position. */
  #find(position: number): [number, Span] {
    const { order } = this.index
    const [rank, first, start] = this.index.seek((each, _, at) => at <= position && each < order.length)
    const spans = spansOf(this.index.blocksOf([order[rank] as number]), start)
    const found = spans.findLastIndex(({ at }, i) => at <= position || i === 0)
    return [first + found, spans[found] as Span]
  }

  get length(): number {
    const index = this.index
    return index.text.length + (this.#writer ? index.size - index.lines.all.length : 0)
  }

  check(from: number, to: number): void {
    if (!Number.isInteger(from) || !Number.isInteger(to) || from < 0 || to < from || to > this.length) {
      refuse('CORE_POSITION_INVALID', `range ${from} to ${to} is out of range (length ${this.length})`)
    }
  }

  /** Returns the index of the block that contains a position. */
  blockAt(position: number): number {
    return this.#isAsStored ? this.index.blockAt(position) : this.#find(position)[0]
  }

  /** Converts a display position to an index in the stored text. */
  stored(position: number): number {
    if (this.#isAsStored || position < 0) return position
    const [, { from, at }] = this.#find(position)
    return position - at + from
  }

  /** Converts an index in the stored text to a display position. */
  shown(index: number): number {
    if (this.#isAsStored) return index
    const block = this.index.blockAt(index)
    const [{ from, at }] = this.slice(block, block + 1) as [Span]
    return Math.max(0, index - from + at)
  }

  /**
   * Returns the sorted ranges of stored text between two display positions. A boundary between two blocks is included
   * only if they are also adjacent in the stored text.
   */
  ranges(first: number, last: number): Range[] {
    if (this.#isAsStored) return [{ start: first, end: last }]
    const spans = this.slice(this.blockAt(first), this.blockAt(last) + 1) as Span[]
    const ranges = spans.flatMap(({ from, to, at }, i) => {
      const start = Math.max(first - at + from, spans[i - 1]?.to === from - 1 ? from - 1 : from)
      const end = Math.min(last - at + from, to)
      return start > end ? [] : { start, end }
    })
    return joinRanges(ranges)
  }

  /** Runs an edit of the stored text between two positions. Split or joined blocks keep their display order. */
  edit(from: number, to: number, inserted: string, edit: (start: number) => void): void {
    const run = (): void => edit(this.stored(from))
    const writer = this.#writer
    if (!writer || (this.index.rare.length === 0 && this.index.containers.isEmpty)) {
      run()
      return
    }
    const first = this.blockAt(from)
    const last = from === to ? first : this.blockAt(to)
    // Include the next block, because a block without a start marker depends on its predecessor.
    reviveBlocks(writer, first, last + 2)
    if (first < last || inserted.includes(MARKER)) keepOrder(writer, run, true)
    else run()
  }
}

/** Returns the spans of consecutively displayed blocks, starting at `position`. */
function spansOf(blocks: readonly StoredBlock[], position: number): Span[] {
  let next = position
  return blocks.map(({ from, to }) => {
    const at = next
    next += to - from + 1
    return { from, to, at }
  })
}
