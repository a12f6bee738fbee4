/** What a rich text shows, block by block. Only the blocks that an edit touches are read again. */
import type { OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'
import { Containers } from './containers.ts'
import { FormatIndex } from './format-index.ts'
import type { Format } from './formats.ts'
import type { Line } from './lines.ts'
import { REMOVED } from './names.ts'
import { shownOrder } from './order.ts'
import { coveredBy, type Range } from './runs.ts'
import { type Content, readLine, type StoredBlock } from './stored-blocks.ts'

/** What a rich text is stored as. */
export interface RichParts {
  readonly text: Text
  readonly formats: OrMap
  readonly containers: OrMap
  readonly newId: () => string
}

/** The order in which lines show, by their numbers; undefined where that is the order of the text. */
interface Order {
  readonly layout: number
  readonly containers: object
  readonly lines: readonly number[] | undefined
}

/** A line that shows. */
interface Row {
  readonly line: Line
  readonly start: number
}

export class RichIndex extends FormatIndex {
  readonly containers: Containers
  #order: Order | undefined
  #isTorn = false

  /** The index of a text, which all handles share. */
  static of(parts: RichParts): RichIndex {
    const index = indices.get(parts.text) ?? new RichIndex(parts)
    indices.set(parts.text, index)
    return index
  }

  private constructor({ text, formats, containers, newId }: RichParts) {
    super(text, formats)
    this.containers = new Containers(containers, newId)
  }

  /** An object for each block that shows, which stays the same as long as the content of the block does. */
  versions(): readonly object[] {
    const { all } = this.lines
    if (!this.#hasLoose()) return this.#shown()?.map((line) => all[line] as Line) ?? this.lines.share()
    const rows = this.#rows(this.#shown())
    this.#readMissing(rows)
    return rows.flatMap(({ line }) => (line.content as Content).blocks)
  }

  /** Number of blocks. */
  get size(): number {
    return this.#hasLoose() ? this.versions().length : (this.#shown() ?? this.lines.all).length
  }

  /** Whether the blocks are the lines of the text, in their order. */
  get isAsStored(): boolean {
    return !this.#hasLoose() && !this.#shown()
  }

  /** Whether somebody has written in a deleted block, so that some line has several. */
  #hasLoose(): boolean {
    return this.rare.some(({ name, from, to }) => name === REMOVED && from >= 0 && from < to)
  }

  /** Some of the lines, in an order, or else in that of the text. */
  #rows(order?: readonly number[], first = 0, end?: number): Row[] {
    const { lines } = this
    const rowOf = (line: number): Row => ({ line: lines.all[line] as Line, start: lines.startOf(line) })
    return order?.slice(first, end).map(rowOf) ?? lines.all.slice(first, end).map((_, i) => rowOf(first + i))
  }

  /** Runs what first adds blocks and then puts them into their containers. */
  whileTorn<R>(run: () => R): R {
    this.#order = undefined
    this.#isTorn = true
    try {
      return run()
    } finally {
      this.#order = undefined
      this.#isTorn = false
    }
  }

  /** The lines that show, in their order; undefined where these are all lines in the order of the text. */
  #shown(): readonly number[] | undefined {
    const { layout, containers } = this
    if (this.#order?.layout !== layout || this.#order.containers !== containers.version) {
      const isWhole = !this.#isTorn && !containers.isEmpty
      if (isWhole) this.#readMissing(this.#rows())
      const { all } = this.lines
      const around = (line: number) => containers.around(all[line]?.content?.blocks[0]?.inside)
      const lines = shownOrder(this, isWhole ? around : undefined)
      this.#order = { layout, containers: containers.version, lines }
    }
    const { lines } = this.#order
    return this.#hidesFirst() ? (lines ?? [...this.lines.all.keys()]).filter((line) => line !== 0) : lines
  }

  /** The first block has no marker that could be deleted, so it is hidden when it was deleted, as long as it is empty. */
  #hidesFirst(): boolean {
    const [first, second] = this.lines.all
    if (first?.length !== 0 || !second) return false
    return this.rare.some(({ name, from }) => name === REMOVED && from < 0)
  }

  /** The number of the block that has a position. */
  blockAt(position: number): number {
    const { index } = this.lines.at(position)
    const at = this.#hasLoose()
      ? this.blocks().findLastIndex(({ from, to }) => from <= position && position <= to)
      : (this.#shown()?.indexOf(index) ?? index)
    return Math.max(0, at)
  }

  /** Some of the blocks, as they show. */
  blocks(first = 0, end?: number): StoredBlock[] {
    const hasLoose = this.#hasLoose()
    const rows = hasLoose ? this.#rows(this.#shown()) : this.#rows(this.#shown(), first, end)
    this.#readMissing(rows)
    const blocks = rows.flatMap(({ line, start }) => {
      const { start: known, blocks: found } = line.content as Content
      return known === start ? found : found.map((block) => shifted(block, start - known))
    })
    return hasLoose ? blocks.slice(first, end) : blocks
  }

  /** Reads what is not known of some lines. */
  #readMissing(rows: readonly Row[]): void {
    const missing = rows.filter(({ line }) => !line.content)
    if (missing.length === 0) return
    missing.sort((a, b) => a.start - b.start)
    const ranges = missing.map(({ line, start }) => ({ start, end: start + line.length }))
    const [first, last] = [(ranges[0] as Range).start, (ranges.at(-1) as Range).end]
    const covering = coveredBy(this.formats.over(first - 1, last), ranges)
    for (const [i, { line, start }] of missing.entries()) {
      line.content = { start, blocks: readLine(this.text, start, start + line.length, covering[i] as Format[]) }
    }
  }
}

const indices = new WeakMap<Text, RichIndex>()

const shifted = (block: StoredBlock, by: number): StoredBlock => ({
  ...block,
  from: block.from + by,
  to: block.to + by,
})
