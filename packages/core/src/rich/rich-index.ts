/** Caches the visible blocks of a rich text. Only the blocks that an edit touches are recomputed. */
import { firstWhere } from '../lists.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Text } from '../types/text.ts'
import { Containers } from './containers.ts'
import { FormatIndex } from './format-index.ts'
import type { Format } from './formats.ts'
import type { Line } from './lines.ts'
import { behindParents } from './merge/outline.ts'
import { REMOVED } from './names.ts'
import { shownOrder } from './order.ts'
import { coveredBy, type Range } from './runs.ts'
import { type Content, deletesFirst, readLine, type StoredBlock } from './stored-blocks.ts'
import { unitAt } from './units.ts'

/** The containers that store a rich text. */
export interface RichParts {
  /** The characters, including those that stand for block starts and embeds. */
  readonly text: Text
  /** The formatting of the characters. */
  readonly formats: OrMap
  /** The structures that enclose blocks, such as lists and tables. */
  readonly containers: OrMap
  /** Returns an id that no other replica generates. */
  readonly newId: () => string
}

/** The cached display order. `lines` is undefined if lines are displayed in stored order. */
interface Order {
  readonly layout: number
  readonly containers: object
  readonly hidesFirst: boolean
  readonly lines: readonly number[] | undefined
}

/** The cached result of `versions()`, and the inputs that it was computed from. */
interface Versions {
  readonly lines: readonly Line[]
  readonly shown: Order['lines']
  readonly blocks: readonly object[]
  /** The index of each visible line's first block. Set only if some line has several blocks. */
  readonly firsts?: Uint32Array
}

/** A line's display location: its rank in the order, the index of its first block, and its start position. */
type Row = [rank: number, block: number, position: number]

export class RichIndex extends FormatIndex {
  readonly containers: Containers
  #order: Order | undefined
  #versions: Versions | undefined
  #isTorn = false

  /** Returns the index for a text. All handles of that text share one index. */
  static of(parts: RichParts): RichIndex {
    const index = indices.get(parts.text) ?? new RichIndex(parts)
    indices.set(parts.text, index)
    return index
  }

  private constructor({ text, formats, containers, newId }: RichParts) {
    super(text, formats)
    this.containers = new Containers(containers, newId)
  }

  /** Returns one object per visible block, whose identity changes only when the block's content does. */
  versions(): readonly object[] {
    return this.#listed().blocks
  }

  #listed(): Versions {
    const lines = this.lines.share()
    const shown = this.#shown()
    if (this.#versions?.lines !== lines || this.#versions.shown !== shown) {
      const listed = this.#hasLoose()
        ? this.#contents()
        : { blocks: shown?.map((line) => lines[line] as Line) ?? lines }
      this.#versions = { lines, shown, ...listed }
    }
    return this.#versions
  }

  /** Runs on every keystroke, so it avoids `flatMap`, which is several times slower. */
  #contents(): Pick<Versions, 'blocks' | 'firsts'> {
    const { order } = this
    const { all } = this.lines
    const blocks = new Array<StoredBlock>(order.length + this.rare.length)
    const firsts = new Uint32Array(order.length + 1)
    let count = 0
    this.#readMissing(order)
    for (let rank = 0; rank < order.length; rank += 1) {
      for (const block of ((all[order[rank] as number] as Line).content as Content).blocks) blocks[count++] = block
      firsts[rank + 1] = count
    }
    blocks.length = count
    return { blocks, firsts }
  }

  /** The number of visible blocks. */
  get size(): number {
    return this.#hasLoose() ? this.versions().length : (this.#shown() ?? this.lines.all).length
  }

  /** Whether each stored line is exactly one block, displayed in stored order. */
  get isAsStored(): boolean {
    return !this.#hasLoose() && !this.#shown()
  }

  /** Whether a deleted block contains concurrently typed text, so that a line holds several blocks. */
  #hasLoose(): boolean {
    return this.rare.some(
      ({ name, from, to }) =>
        name === REMOVED && from >= 0 && from < to && /[^\n]/.test(this.text.slice(from, from + 1)),
    )
  }

  /** The indices of the visible lines, in display order. */
  get order(): readonly number[] {
    return this.#shown() ?? this.lines.all.map((_, line) => line)
  }

  /** Sums line lengths to find the last row that satisfies `holds`. The result may be one past the last line. */
  seek(holds: (...row: Row) => boolean): Row {
    const { order } = this
    const { all } = this.lines
    const hasLoose = this.#hasLoose()
    let rank = 0
    let block = 0
    let position = 0
    for (; rank < order.length; rank += 1) {
      const line = all[order[rank] as number] as Line
      if (hasLoose && !line.content) this.#readMissing(order)
      const count = hasLoose ? (line.content as Content).blocks.length : 1
      if (!holds(rank + 1, block + count, position + line.length + count)) break
      block += count
      position += line.length + count
    }
    return [rank, block, position]
  }

  /** Returns the id of each line's start marker, which is stable across edits; -1 for the first line. */
  markers(): number[] {
    const { lines } = this
    return lines.all.map((line, i) => {
      line.marker ??= i === 0 ? -1 : unitAt(this.text, lines.startOf(i) - 1)
      return line.marker
    })
  }

  /** Calls `run` without grouping lines by container, so that it can add blocks before assigning their containers. */
  whileTorn<R>(run: () => R): R {
    this.#order = undefined
    const wasTorn = this.#isTorn
    this.#isTorn = true
    try {
      return run()
    } finally {
      this.#order = undefined
      this.#isTorn = wasTorn
    }
  }

  /** Returns the visible lines in display order, or undefined if all lines are displayed in stored order. */
  #shown(): readonly number[] | undefined {
    const { layout, containers } = this
    const known = this.#order
    const hidesFirst = this.#hidesFirst()
    if (known?.layout === layout && known.containers === containers.version && known.hidesFirst === hidesFirst) {
      return known.lines
    }
    const { all } = this.lines
    const isWhole = !this.#isTorn && !containers.isEmpty
    if (isWhole) this.#readMissing([...all.keys()])
    const around = (line: number) => containers.around(all[line]?.content?.blocks[0]?.inside)
    const order = shownOrder(this, isWhole ? around : undefined)
    const visible = hidesFirst ? (order ?? [...all.keys()]).filter((line) => line !== 0) : order
    const lines = (isWhole && behindParents(visible ?? [...all.keys()], around)) || visible
    this.#order = { layout, containers: containers.version, hidesFirst, lines }
    return lines
  }

  /** Whether the first block is deleted and empty. It has no marker to delete, so it must be hidden instead. */
  #hidesFirst(): boolean {
    const [first, second] = this.lines.all
    if (first?.length !== 0 || !second) return false
    return this.rare.some(deletesFirst)
  }

  /** Returns the index of the block that contains a position. */
  blockAt(position: number): number {
    const { index } = this.lines.at(position)
    const rank = Math.max(0, this.#shown()?.indexOf(index) ?? index)
    if (!this.#hasLoose()) return rank
    const first = this.#listed().firsts?.[rank] ?? rank
    return first + this.blocksOf([index]).findLastIndex(({ from }) => from <= position)
  }

  /** Returns the blocks `[first, end)` in display order. */
  blocks(first = 0, end: number = this.size): StoredBlock[] {
    const firsts = this.#hasLoose() ? this.#listed().firsts : undefined
    const rank = firsts ? firstWhere(firsts.length - 1, (i) => (firsts[i + 1] as number) > first) : first
    const block = firsts?.[rank] ?? rank
    const last = Math.max(rank, rank + end - block)
    const lines = this.#shown()?.slice(rank, last) ?? this.lines.all.slice(rank, last).map((_, i) => rank + i)
    return this.blocksOf(lines).slice(first - block, end - block)
  }

  /** Returns the blocks of the given lines. */
  blocksOf(numbers: readonly number[]): StoredBlock[] {
    const { lines } = this
    this.#readMissing(numbers)
    return numbers.flatMap((line) => {
      const { start, blocks } = (lines.all[line] as Line).content as Content
      const by = lines.startOf(line) - start
      return by === 0 ? blocks : blocks.map((block) => ({ ...block, from: block.from + by, to: block.to + by }))
    })
  }

  /** Computes the blocks of the given lines, unless they are cached. */
  #readMissing(numbers: readonly number[]): void {
    const { lines } = this
    const ranges = numbers
      .filter((i) => !lines.all[i]?.content)
      .sort((a, b) => a - b)
      .map((i) => {
        const line = lines.all[i] as Line
        const start = lines.startOf(i)
        return { line, start, end: start + line.length }
      })
    if (ranges.length === 0) return
    const first = (ranges[0] as Range).start
    const last = (ranges.at(-1) as Range).end
    const covering = coveredBy(this.formats.over(first - 1, last), ranges)
    for (const [i, { line, start, end }] of ranges.entries()) {
      line.content = { start, blocks: readLine(this.text, start, end, covering[i] as Format[]) }
    }
  }
}

const indices = new WeakMap<Text, RichIndex>()
