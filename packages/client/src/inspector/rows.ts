/** The panel's content, as a tree of rows that are computed only when they are displayed. */

export interface Row {
  /** Identifies the row among its siblings across updates. Defaults to `name`. */
  readonly key?: string | undefined
  readonly name: string
  readonly text: string
  readonly isError?: boolean
  /** Whether the row is expanded when it first appears. */
  readonly isOpen?: boolean
  readonly children?: () => Rows
}

export interface Rows {
  readonly length: number
  at(index: number): Row | undefined
}

/** Like `items.map(toRow)`, but lazy. */
export function rowsOf<T>(items: readonly T[], toRow: (item: T, index: number) => Row): Rows {
  return { length: items.length, at: (index) => toRow(items[index] as T, index) }
}

export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`
}
