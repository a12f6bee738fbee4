/** State shared by a collection's lists: cached rows and unsent local edits. */
import type { Schema } from '@joinery/core'
import type { ClientContext } from '../document/context.ts'
import { deviceLists } from './device-lists.ts'
import { KnownRows } from './known-rows.ts'
import { OwnRows, type OwnRowsOptions } from './own-rows.ts'
import { isSameRow, type RowReader, type Shown } from './shown-fields.ts'

/** The interface through which a `ListSource` accesses an open list. */
export interface OpenList {
  /** Returns the server's current row for a document in this list, if any. */
  sent(id: string): Shown | undefined
  /** Recomputes a document's row after its local edits may have changed. */
  show(id: string): void
  /** Called when the server has confirmed a document's new row or its deletion. */
  expect(id: string, row: Shown | undefined): void
}

export interface ListSourceOptions extends Pick<OwnRowsOptions, 'documents' | 'outbox' | 'prefix' | 'fields'> {
  readonly context: ClientContext
  /** The collection's name in the storage. */
  readonly name: string
  readonly schema: Schema
  readonly rowOf: RowReader
}

export class ListSource {
  readonly context: ClientContext
  readonly prefix: string
  readonly rowOf: RowReader
  readonly known: KnownRows
  readonly own: OwnRows
  readonly lists: Set<OpenList> = new Set()
  /** Ids of the open documents whose cached rows have been refreshed. */
  readonly #refreshed = new Set<string>()

  constructor(options: ListSourceOptions) {
    const { context, prefix, documents } = options
    this.context = context
    this.prefix = prefix
    this.rowOf = options.rowOf
    this.known = new KnownRows({ ...options, hides: (id) => deviceLists.get(documents)?.hides(id) === true })
    this.own = new OwnRows({
      ...options,
      onChange: (id) => {
        for (const list of this.lists) list.show(id)
      },
      onStored: (id, row) => this.#confirm(id, row),
      onCurrent: (id, row) => this.#refresh(id, row),
    })
    // Flush the cache when a document closes: by the time the client closes, no list may be left to flush it.
    documents.ended.add(({ id }) => this.#refreshed.delete(id) && this.known.flush())
    documents.removed.add((id, isDeleted) => isDeleted && id.startsWith(prefix) && this.#confirm(id, undefined))
  }

  /** Returns a document's row from the first live list that has it. */
  sent(id: string): Shown | undefined {
    for (const list of this.lists) {
      const row = list.sent(id)
      if (row !== undefined) return row
    }
    return undefined
  }

  /** Updates a cached row from its open document, since later offline edits are applied on top of that row. */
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
