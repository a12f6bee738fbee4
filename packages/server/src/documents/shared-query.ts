/** One query over a collection, kept up to date for all clients that ask it. Who may read a document is decided for each of them. */
import { truncate } from '@joinery/core/internal'
import { type LiveItem, LiveQuery, QueryError, type Where } from '@joinery/query'
import { type ListQuery, type PlainValue, SessionRefusal } from '@joinery/sync'
import type { ListedFields } from './attributes.ts'

/** What lists have of a document. */
export interface Row {
  readonly id: string
  readonly fields: ListedFields
}

/** A list that is sent to a client. */
export interface QueryListener {
  /** Whether the document matches, or its fields, or its roles, may have changed. */
  look(id: string): void
  /** Permissions may have changed. */
  review(): void
}

export class SharedQuery {
  readonly listeners: Set<QueryListener> = new Set()
  /** Lists that use it, or are about to. */
  holders = 0
  readonly #asked: ListQuery['fields']
  readonly #live: LiveQuery<ListedFields>
  /** What cursors are valid for. */
  readonly #request: string

  /** Throws `SessionRefusal`. */
  constructor({ fields, where, sort, locale }: ListQuery) {
    this.#asked = fields
    this.#request = JSON.stringify(locale === undefined ? [where, sort] : [where, sort, locale])
    this.#live = refusing(() => new LiveQuery<ListedFields>({ where: where as Where<ListedFields>, sort, locale }))
  }

  /** How many documents match. */
  get size(): number {
    return this.#live.size
  }

  /** All documents that match, in order. */
  get items(): readonly LiveItem<ListedFields>[] {
    return this.#live.items
  }

  /** The fields of a document that matches. */
  get(id: string): ListedFields | undefined {
    return this.#live.get(id)
  }

  /** Whether one document comes before another. Both match. */
  isBefore(id: string, other: string): boolean {
    return this.#live.isBefore(id, other)
  }

  /** Names the place of a document that matches, for `countTo`. */
  cursorOf(id: string): string | undefined {
    return this.#live.cursorOf(id, this.#request)
  }

  /** How many of the items come up to a place. Throws `SessionRefusal`. */
  countTo(cursor: string): number {
    return refusing(() => this.#live.countTo(cursor, this.#request))
  }

  /** A document has another row, or none. Answers whether it matches, or did before. */
  put(id: string, row: Row | undefined): boolean {
    return row === undefined ? this.#live.delete(id) : this.#live.set(id, this.#shown(row))
  }

  /** Fields that hold nothing are left out, as queries expect it. */
  #shown({ fields }: Row): ListedFields {
    const shown = Object.entries(this.#asked).map(([name, empty]) => [name, mended(fields[name] ?? empty)] as const)
    return Object.fromEntries(shown.filter(([, value]) => value !== null))
  }
}

/** Fields that an earlier release has stored may end in half a surrogate pair. */
function mended(value: PlainValue): PlainValue {
  return typeof value === 'string' ? truncate(value, value.length) : value
}

/** Refuses what a client has asked wrongly. */
function refusing<T>(ask: () => T): T {
  try {
    return ask()
  } catch (error) {
    if (error instanceof QueryError) throw new SessionRefusal('malformed', error.message, { cause: error })
    throw error
  }
}
