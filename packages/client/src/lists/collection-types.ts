/** Lists of documents as an application uses them. */
import type { FieldSpecs, JsonOf, Schema } from '@joinery/core'
import type { Comparison } from '@joinery/query'
import type { PlainValue } from '@joinery/sync'
import type { OpenDoc, OpenOptions } from '../document-types.ts'

/** The fields of a schema whose values are text, numbers or booleans. */
export type PlainField<S extends FieldSpecs> = {
  [K in keyof S & string]: NonNullable<JsonOf<S>[K & keyof JsonOf<S>]> extends PlainValue ? K : never
}[keyof S & string]

/** The value of a field. */
type ValueOf<S extends FieldSpecs, F> = NonNullable<JsonOf<S>[F & keyof JsonOf<S>]>

/** What a list shows of a document. A value that was never set, or is null, is left out. */
export type ShownFields<S extends FieldSpecs, K extends string> = { readonly [F in K]?: ValueOf<S, F> }

/** A value that the field has, several of which it has one, or a comparison. Text ignores case. */
type ConditionOn<V> =
  | V
  | readonly V[]
  | (Omit<Comparison, 'not'> & { /** The field has none of these values. */ readonly not?: V | readonly V[] })

type ConditionsOn<S extends FieldSpecs, K extends string> = {
  readonly [F in K]?: ConditionOn<ValueOf<S, F>>
} & { readonly id?: ConditionOn<string> }

/** Conditions on fields, all of which hold; words to search for; or several of both. */
export type ListWhere<S extends FieldSpecs, K extends string> =
  | string
  | ConditionsOn<S, K>
  | readonly (string | ConditionsOn<S, K>)[]

export interface ListOptions<S extends FieldSpecs, K extends string> {
  /** Which documents. By default, all that the user may read. */
  readonly where?: ListWhere<S, K>
  /** A field, or `id`; with a minus in descending order. Documents without the field come last. By default `id`. */
  readonly sort?: K | 'id' | `-${K | 'id'}`
  /**
   * Sorts texts as people expect in this language, such as `de` or `navigator.language`: "Äpfel" beside "Apfel", and
   * "Part 2" before "Part 10". By default texts are sorted by their code units, ignoring case.
   */
  readonly locale?: string
  /** Only the first so many. */
  readonly limit?: number
  /**
   * Keeps the documents themselves on this device while the list is open, so that they can be opened without a connection. Each takes memory: choose with
   * `where` and `limit` what people need on the way.
   */
  readonly keep?: boolean
}

/** `type`, `types`, `seed` and `migrations` apply wherever the collection opens a document, also for `keep`. */
export interface CollectionOptions<S extends FieldSpecs, K extends PlainField<S>> extends OpenOptions {
  /** Of the documents. */
  readonly schema: Schema<S>
  /** What lists show of each document: root fields with plain values. */
  readonly fields: readonly K[]
}

/** Documents whose ids begin with the same text. */
export interface Collection<S extends FieldSpecs, K extends PlainField<S>> {
  /**
   * A list of these documents, kept up to date until it is closed. Without a connection it has the documents that lists on this device have shown, and those
   * that were edited here. Throws `CLIENT_ARGUMENT`.
   */
  find(options?: ListOptions<S, K>): DocumentList<S, K>
  /** Opens one of the documents, as `client.open` does. @param name its id without the beginning that all have. */
  open(name: string, options?: OpenOptions): OpenDoc<S>
}

export interface ListItem<S extends FieldSpecs, K extends PlainField<S>> {
  readonly id: string
  readonly fields: ShownFields<S, K>
}

export interface DocumentList<S extends FieldSpecs = FieldSpecs, K extends PlainField<S> = PlainField<S>> {
  /** The same array until it changes. */
  readonly items: readonly ListItem<S, K>[]
  /** Whether the server keeps the list up to date at the moment. */
  readonly isLive: boolean
  /** Why the server gives no list. */
  readonly refusal: string | undefined
  /** Resolves when the server has sent the list for the first time, or refuses it. */
  readonly loaded: Promise<void>
  /** Calls back when any of this changed. Answers a function that ends it. */
  subscribe(listener: () => void): () => void
  close(): void
}
