/**
 * Positions count through the blocks in the order in which they show. The stored text can have another order, and
 * borders that do not show or are missing (see `places.ts`, `whole.ts` and `stored-blocks.ts`).
 */
import { refuse } from '../errors.ts'
import type { BlockWriter } from './block-writer.ts'
import { MARKER } from './blocks.ts'
import type { RichIndex } from './rich-index.ts'
import type { Range } from './runs.ts'
import { joinRanges } from './suggested.ts'

/** Stored units, and the position of the first. */
export interface Span {
  readonly from: number
  readonly to: number
  readonly at: number
}

export class Positions {
  readonly #index: RichIndex
  /** Undefined for the engine, whose positions are the indices of the stored text. */
  readonly #writer: BlockWriter | undefined
  #known: readonly [lines: object, containers: object, spans: readonly Span[]] | undefined

  constructor(index: RichIndex, writer: BlockWriter | undefined) {
    this.#index = index
    this.#writer = writer
  }

  /** A span for each block; undefined where positions are the indices of the stored text. O(blocks) after a change. */
  blocks(): readonly Span[] | undefined {
    if (!this.#writer || this.#index.isAsStored) return undefined
    const [lines, containers] = [this.#index.lines.share(), this.#index.containers.version]
    if (this.#known?.[0] === lines && this.#known[1] === containers) return this.#known[2]
    let next = 0
    const spans = this.#index.blocks().map(({ from, to }) => {
      const at = next
      next += to - from + 1
      return { from, to, at }
    })
    this.#known = [lines, containers, spans]
    return spans
  }

  /** All that shows, in order, with a border between every two spans. */
  spans(): readonly Span[] {
    return this.blocks() ?? [{ from: 0, to: this.#index.text.length, at: 0 }]
  }

  get length(): number {
    const { from, to, at } = this.spans().at(-1) as Span
    return at + to - from
  }

  check(from: number, to: number): void {
    if (!Number.isInteger(from) || !Number.isInteger(to) || from < 0 || to < from || to > this.length) {
      refuse('CORE_POSITION_INVALID', `${from} to ${to} is outside a length of ${this.length}`)
    }
  }

  /** The number of the block that has a position. */
  blockAt(position: number): number {
    return this.blocks()?.findLastIndex(({ at }, i) => at <= position || i === 0) ?? this.#index.blockAt(position)
  }

  /** The index in the stored text of a position. */
  stored(position: number): number {
    const span = this.spans().findLast(({ at }) => at <= position)
    return span ? position - span.at + span.from : position
  }

  /** The position of an index in the stored text. */
  shown(index: number): number {
    const span = this.spans().findLast(({ from, to }) => from <= index && index <= to)
    return span ? index - span.from + span.at : 0
  }

  /** The stored text between two positions, ascending, without the borders between blocks that are stored apart. */
  ranges(first: number, last: number): Range[] {
    const ranges = this.spans().flatMap(({ from, to, at }, i, spans) => {
      const start = Math.max(first - at + from, spans[i - 1]?.to === from - 1 ? from - 1 : from)
      const end = Math.min(last - at + from, to)
      return start > end ? [] : { start, end }
    })
    return joinRanges(ranges)
  }

  /** Runs an edit of the stored text between two positions. Blocks that it splits or joins stay where they show. */
  edit(from: number, to: number, inserted: string, edit: (start: number) => void): void {
    const run = (): void => edit(this.stored(from))
    const writer = this.#writer
    if (!writer || (this.#index.rare.length === 0 && this.#index.isAsStored)) {
      run()
      return
    }
    const [first, last] = [this.blockAt(from), this.blockAt(to)]
    // A block without a border of its own depends on the one before it.
    writer.revive(first, last + 2)
    if (first < last || inserted.includes(MARKER)) writer.keepOrder(run)
    else run()
  }
}
