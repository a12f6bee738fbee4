/** Flattens a rich text into a sequence of units. Each block is a line: a marker, then its UTF-16 code units. */
import type { Block, Run } from '@joinery/core'

/** Used instead of an index when a character has no counterpart in another text. */
export const NONE = -1

export interface Line<B extends Block = Block> {
  readonly block: B
  readonly index: number
  /** The index of the line's block marker. */
  readonly start: number
  /** The index just after the line's last character. */
  readonly end: number
}

export interface MergedBlock extends Block {
  /** The corresponding line of the current text, if this block was neither changed nor moved. */
  readonly unchanged: Line | undefined
  /** The lines of the current text from which this block's marker or text comes. */
  readonly sources: readonly Line[]
  /** The indices in the current text of its marker and characters, if known; `NONE` for new ones. */
  readonly units?: readonly number[]
}

export class FlatText<B extends Block = Block> {
  readonly lines: Line<B>[] = []
  /** The flattened text, with a line feed for each block marker. */
  readonly text: string
  readonly #runs: Run[] = []
  /** For each unit, the index of its line and that of its run. */
  readonly #lineAt: Int32Array
  readonly #runAt: Int32Array

  constructor(blocks: readonly B[]) {
    const texts = blocks.map(({ runs }) => `\n${runs.map(({ text }) => text).join('')}`)
    this.text = texts.join('')
    this.#lineAt = new Int32Array(this.length)
    this.#runAt = new Int32Array(this.length).fill(NONE)
    let end = 0
    for (const [index, block] of blocks.entries()) {
      const start = end
      end += 1
      for (const run of block.runs) {
        this.#runAt.fill(this.#runs.push(run) - 1, end, end + run.text.length)
        end += run.text.length
      }
      this.#lineAt.fill(index, start, end)
      this.lines.push({ block, index, start, end })
    }
  }

  get length(): number {
    return this.text.length
  }

  lineAt(unit: number): Line<B> {
    return this.lines[this.#lineAt[unit] ?? NONE] as Line<B>
  }

  /** Returns the text run at an index, or undefined for a block marker or an out-of-range index. */
  runAt(unit: number): Run | undefined {
    const run = this.#runAt[unit] ?? NONE
    return run === NONE ? undefined : this.#runs[run]
  }
}

/** Returns the integers from `from` up to, but not including, `to`. */
export function range(from: number, to: number): number[] {
  const numbers = new Array<number>(Math.max(0, to - from))
  for (let number = from; number < to; number += 1) numbers[number - from] = number
  return numbers
}

/** Returns the indices of a line's characters, excluding its block marker. */
export const contentOf = ({ start, end }: Line): number[] => range(start + 1, end)
