/** Keeps format positions in numeric arrays, because each text edit shifts thousands of formats but reads few. */
import type { Format } from './formats.ts'

/** An insertion, or a deletion with a negative count. */
export interface Edit {
  readonly at: number
  readonly count: number
}

export class FormatTable {
  readonly #rows = new Map<string, number>()
  #formats: Format[] = []
  readonly #from: number[] = []
  readonly #to: number[] = []

  get(key: string): Format | undefined {
    const row = this.#rows.get(key)
    return row === undefined ? undefined : this.#at(row)
  }

  /** Returns the format in a row. Its `from` and `to` are valid until the next edit. */
  #at(row: number): Format {
    const format = this.#formats[row] as Format
    format.from = this.#from[row] as number
    format.to = this.#to[row] as number
    return format
  }

  /** Adds a format, or updates its position. */
  set(format: Format): void {
    const row = this.#rows.get(format.key) ?? this.#formats.length
    this.#rows.set(format.key, row)
    this.#formats[row] = format
    this.#from[row] = format.from
    this.#to[row] = format.to
  }

  delete(key: string): void {
    const row = this.#rows.get(key)
    if (row === undefined) return
    // Move the last format into the freed row.
    const moved = this.#at(this.#formats.length - 1)
    this.#rows.set(moved.key, row)
    this.set(moved)
    this.#rows.delete(key)
    this.#formats.pop()
  }

  clear(): void {
    this.#rows.clear()
    this.#formats = []
  }

  all(): Format[] {
    return this.#formats.map((_, row) => this.#at(row))
  }

  /** Returns the formats that overlap or touch a range. */
  over(start: number, end: number): Format[] {
    const found: Format[] = []
    const from = this.#from
    const to = this.#to
    for (let row = 0; row < this.#formats.length; row += 1) {
      if ((to[row] as number) >= start && (from[row] as number) <= end) found.push(this.#at(row))
    }
    return found
  }

  /** Shifts all formats after a text edit. Returns the formats that border an insertion and must be resolved again. */
  shift({ at, count }: Edit): Format[] {
    const beside: Format[] = []
    const from = this.#from
    const to = this.#to
    for (let row = 0; row < this.#formats.length; row += 1) {
      const begin = from[row] as number
      const end = to[row] as number
      if (count > 0 && (begin === at || end === at)) beside.push(this.#formats[row] as Format)
      if (begin > at) from[row] = Math.max(at, begin + count)
      if (end > at) to[row] = Math.max(at, end + count)
    }
    return beside
  }
}
