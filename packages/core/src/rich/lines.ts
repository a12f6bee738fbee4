/** Tracks line lengths as a text is edited. A `Line` object is replaced whenever its content changes. */

import { firstWhere } from '../lists.ts'
import type { Content } from './stored-blocks.ts'

export class Line {
  /** The length in code units, excluding the start marker. */
  readonly length: number
  /** The line's blocks, cached on first use. */
  content: Content | undefined = undefined
  /** The id of the line's start marker, cached on first use. */
  marker: number | undefined = undefined

  constructor(length: number) {
    this.length = length
  }
}

/** A line's index and start position. */
export interface Placed {
  readonly index: number
  readonly start: number
}

export class Lines {
  #lines: Line[] = []
  /** Whether a caller of `share` still holds the array, so that it must be copied before a change. */
  #isShared = false
  /** The start position of each line, valid up to line `#known`. An edit invalidates only later lines. */
  readonly #starts = [0]
  #known = 0

  load(text: string): void {
    this.#lines = text.split('\n').map(({ length }) => new Line(length))
    this.#isShared = false
    this.#known = 0
  }

  get all(): readonly Line[] {
    return this.#lines
  }

  /** Returns an immutable snapshot of the lines. */
  share(): readonly Line[] {
    this.#isShared = true
    return this.#lines
  }

  /** Returns the lines for modification, copying the array first if it is shared. */
  #own(): Line[] {
    if (this.#isShared) this.#lines = this.#lines.slice()
    this.#isShared = false
    return this.#lines
  }

  /** Returns the start position of a line. */
  startOf(line: number): number {
    const starts = this.#starts
    for (let i = this.#known; i < line; i += 1) starts[i + 1] = (starts[i] as number) + this.#at(i).length + 1
    this.#known = Math.max(this.#known, line)
    return starts[line] as number
  }

  /** Returns the line that contains or ends at a position. */
  at(position: number): Placed {
    let index = firstWhere(this.#known, (i) => this.startOf(i + 1) > position)
    while (index + 1 < this.#lines.length && this.startOf(index + 1) <= position) index += 1
    return { index, start: this.startOf(index) }
  }

  /** Returns the indices of the lines whose start markers are in a range. The first line's marker is at -1. */
  within(from: number, to: number): number[] {
    const { index, start } = this.at(Math.max(0, from))
    const found: number[] = []
    for (
      let line = start > from ? index : index + 1;
      line < this.#lines.length && this.startOf(line) <= to;
      line += 1
    ) {
      found.push(line)
    }
    return found
  }

  #at(index: number): Line {
    return this.#lines[index] as Line
  }

  insert(position: number, text: string): void {
    const { index, start } = this.at(position)
    const { length } = this.#at(index)
    const parts = text.split('\n').map((part) => part.length)
    parts[0] = (parts[0] as number) + position - start
    parts[parts.length - 1] = (parts.at(-1) as number) + length - (position - start)
    this.#put(index, 1, parts)
  }

  delete(position: number, count: number): void {
    const { index, start } = this.at(position)
    const last = this.at(position + count)
    this.#put(index, last.index - index + 1, [last.start + this.#at(last.index).length - start - count])
  }

  /** Invalidates the lines that a range touches by replacing their objects. */
  touch(from: number, to: number): void {
    const first = this.at(Math.max(0, from)).index
    const last = this.at(to).index
    const own = this.#own()
    for (let i = first; i <= last; i += 1) own[i] = new Line(this.#at(i).length)
  }

  #put(index: number, count: number, lengths: readonly number[]): void {
    const lines = lengths.map((length) => new Line(length))
    const own = this.#own()
    this.#known = index
    if (lines.length < 1_000) own.splice(index, count, ...lines)
    else this.#lines = [...own.slice(0, index), ...lines, ...own.slice(index + count)]
  }
}
