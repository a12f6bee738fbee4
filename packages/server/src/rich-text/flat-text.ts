/** The blocks of a rich text as one sequence of units: for each block a marker, then its UTF-16 code units. */
import type { Block, Run } from '@joinery/core'

/** The index of a unit that has no counterpart. */
export const NONE = -1

export interface Line<B extends Block = Block> {
  readonly block: B
  readonly index: number
  /** The index of its marker. */
  readonly start: number
  /** The index after its last unit. */
  readonly end: number
}

export class FlatText<B extends Block = Block> {
  readonly lines: Line<B>[] = []
  /** A character for each unit. */
  readonly text: string
  readonly #lineAt: Line<B>[] = []
  readonly #runAt: (Run | undefined)[] = []

  constructor(blocks: readonly B[]) {
    const texts = blocks.map(({ runs }) => `\n${runs.map(({ text }) => text).join('')}`)
    this.text = texts.join('')
    for (const [index, block] of blocks.entries()) {
      const start = this.#runAt.length
      const line = { block, index, start, end: start + (texts[index] as string).length }
      this.lines.push(line)
      this.#runAt.push(undefined)
      for (const run of block.runs) for (let i = 0; i < run.text.length; i += 1) this.#runAt.push(run)
      while (this.#lineAt.length < line.end) this.#lineAt.push(line)
    }
  }

  get length(): number {
    return this.text.length
  }

  lineAt(unit: number): Line<B> {
    return this.#lineAt[unit] as Line<B>
  }

  /** Undefined for a marker, and outside the text. */
  runAt(unit: number): Run | undefined {
    return this.#runAt[unit]
  }
}

/** The indices from one to before another. */
export const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i)

/** The units of a line without its marker. */
export const contentOf = ({ start, end }: Line): number[] => range(start + 1, end)
