/** What the lists of a collection share: the rows that this device knows, and its own edits. */
import type { ClientContext } from '../context.ts'
import { KnownRows } from './known-rows.ts'
import { OwnRows, type OwnRowsOptions } from './own-rows.ts'
import { isSameRow, type Shown } from './shown-fields.ts'

/** What an open list offers to its source. */
export interface OpenList {
  /** The row that the server has in this list now, if any. */
  sent(id: string): Shown | undefined
  /** The own edits of a document may have changed. */
  show(id: string): void
  /** The server has confirmed that a document has this row, or is deleted. */
  expect(id: string, row: Shown | undefined): void
}

export interface ListSourceOptions extends Pick<OwnRowsOptions, 'documents' | 'prefix' | 'fields'> {
  readonly context: ClientContext
  /** Of the collection, in the storage. */
  readonly name: string
}

export class ListSource {
  readonly context: ClientContext
  readonly prefix: string
  readonly known: KnownRows
  readonly own: OwnRows
  readonly lists: Set<OpenList> = new Set()
  /** Open documents that have changed their known row. */
  readonly #refreshed = new Set<string>()

  constructor(options: ListSourceOptions) {
    const { context, prefix, documents } = options
    this.context = context
    this.prefix = prefix
    this.known = new KnownRows(options)
    this.own = new OwnRows({
      ...options,
      onChange: (id) => {
        for (const list of this.lists) list.show(id)
      },
      onStored: (id, row) => this.#confirm(id, row),
      onCurrent: (id, row) => this.#refresh(id, row),
    })
    // No list may be open to write the row when the client closes.
    documents.ended.add(({ id }) => this.#refreshed.delete(id) && this.known.flush())
    documents.removed.add((id, isDeleted) => isDeleted && id.startsWith(prefix) && this.#confirm(id, undefined))
  }

  /** The row that any live list has. */
  sent(id: string): Shown | undefined {
    for (const list of this.lists) {
      const row = list.sent(id)
      if (row !== undefined) return row
    }
    return undefined
  }

  /** Keeps a known row as new as the copy of its document, since offline edits of the copy are applied to it. */
  #refresh(id: string, read: () => Shown): void {
    const known = this.known.get(id)
    if (known === undefined || this.sent(id) !== undefined) return
    const row = read()
    if (isSameRow(row, known)) return
    this.known.set(id, row)
    this.#refreshed.add(id)
  }

  #confirm(id: string, row: Shown | undefined): void {
    this.known.set(id, row)
    for (const list of this.lists) list.expect(id, row)
  }
}
