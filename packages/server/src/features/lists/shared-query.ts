/** A live query over a collection, shared by all clients that run it. Read access is checked per client. */
import { truncate } from '@joinery/core/internal'
import { type LiveItem, LiveQuery, QueryError, type Where } from '@joinery/query'
import { type ListedValue, type ListQuery, SessionRefusal } from '@joinery/sync'
import type { ListedFields } from '../../documents/attributes.ts'

/** A document's id and list fields. */
export interface Row {
  readonly id: string
  readonly fields: ListedFields
}

/** A client's list, which is notified when the query's result changes. */
export interface QueryListener {
  /** Called when a document's fields, grants or membership in the result may have changed. */
  look(id: string): void
  /** Called when permissions may have changed for any document. */
  review(): void
}

export class SharedQuery {
  readonly listeners: Set<QueryListener> = new Set()
  /** The reference count, including lists that are still opening. */
  holders = 0
  readonly #asked: ListQuery['fields']
  readonly #live: LiveQuery<ListedFields>
  readonly #hasArrays: boolean
  /** The serialized filter and sort order. A cursor is valid only for the query that created it. */
  readonly #request: string

  /** Throws `SessionRefusal` if the query is invalid. */
  constructor({ fields, where, sort, locale, arrays = false }: ListQuery) {
    this.#hasArrays = arrays
    this.#asked = fields
    this.#request = JSON.stringify(locale === undefined ? [where, sort] : [where, sort, locale])
    this.#live = refusing(() => new LiveQuery<ListedFields>({ where: where as Where<ListedFields>, sort, locale }))
  }

  get size(): number {
    return this.#live.size
  }

  /** All documents that match, in order. */
  get items(): readonly LiveItem<ListedFields>[] {
    return this.#live.items
  }

  /** Returns a document's fields, or undefined if it does not match the query. */
  get(id: string): ListedFields | undefined {
    return this.#live.get(id)
  }

  /** Returns whether `id` sorts before `other`. Both documents must be in the result. */
  isBefore(id: string, other: string): boolean {
    return this.#live.isBefore(id, other)
  }

  /** Returns a cursor for the position of a matching document, for use with `countTo`. */
  cursorOf(id: string): string | undefined {
    return this.#live.cursorOf(id, this.#request)
  }

  /** Counts the items up to a cursor. Throws `SessionRefusal` if the cursor is invalid. */
  countTo(cursor: string): number {
    return refusing(() => this.#live.countTo(cursor, this.#request))
  }

  /** Updates or removes a document's row. Returns whether the document matches now or matched before. */
  put(id: string, row: Row | undefined): boolean {
    return row === undefined ? this.#live.delete(id) : this.#live.set(id, this.#shown(row))
  }

  /** Selects the requested fields and omits null values, as `LiveQuery` expects. */
  #shown({ fields }: Row): ListedFields {
    const shown = Object.entries(this.#asked).map(([name, empty]) => [name, mended(fields[name] ?? empty)] as const)
    return Object.fromEntries(shown.filter(([, value]) => value !== null && (this.#hasArrays || !Array.isArray(value))))
  }
}

/** Removes a trailing lone surrogate, which fields stored by older releases may have. */
function mended(value: ListedValue): ListedValue {
  return typeof value === 'string' ? truncate(value, value.length) : value
}

/** Runs a query operation, converting a `QueryError` into a `malformed` refusal. */
export function refusing<T>(ask: () => T): T {
  try {
    return ask()
  } catch (error) {
    if (error instanceof QueryError) throw new SessionRefusal('malformed', error.message, { cause: error })
    throw error
  }
}
