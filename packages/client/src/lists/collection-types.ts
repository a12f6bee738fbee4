/** The public types for collections and live lists of documents. */
import type { FieldSpecs, JsonOf, Schema } from '@joinery/core'
import type { Comparison } from '@joinery/query'
import type { PlainValue, Snippet } from '@joinery/sync'
import type { OpenDoc, OpenOptions } from '../document/types.ts'

/** The fields of a schema whose values are text, numbers or booleans. */
export type PlainField<S extends FieldSpecs> = {
  [K in keyof S & string]: NonNullable<JsonOf<S>[K & keyof JsonOf<S>]> extends PlainValue ? K : never
}[keyof S & string]

/** A root field, or a path into one such as `author.name`. It applies to each element of a list, and `*` to a map's. */
export type FieldPath<S extends FieldSpecs> = (keyof S & string) | `${keyof S & string}.${string}`

/** What a list can show: plain values, sets and arrays of them, the text of a rich text, and paths. */
export type ListField<S extends FieldSpecs> =
  | PlainField<S>
  | { [K in keyof S & string]: [ValueOf<S, K>] extends [never] ? never : K }[keyof S & string]
  | `${keyof S & string}.${string}`

/** How a list shows a value of the JSON type `J`. */
type Listed<J> = J extends PlainValue
  ? J
  : J extends readonly (infer E)[]
    ? [Extract<E, PlainValue>] extends [never]
      ? never
      : readonly NonNullable<Extract<E, PlainValue>>[]
    : J extends { readonly type: 'doc' }
      ? string
      : never

/** The JSON type of the field `F` when it is set. */
type PlainValueOf<S extends FieldSpecs, F> = NonNullable<JsonOf<S>[F & keyof JsonOf<S>]>

/** The type of the field or path `F` when it is set. */
type ValueOf<S extends FieldSpecs, F> = F extends keyof S
  ? Listed<NonNullable<JsonOf<S>[F & keyof JsonOf<S>]>>
  : Listed<NonNullable<PlainValue> | PlainValue[]>

/** A condition on a set or an array holds if it does for any element. */
type ElementOf<V> = V extends readonly (infer E)[] ? E : V

/** Names the JSON type as well, because code that is generic in its schema cannot resolve `ValueOf`. */
type RootValues<S extends FieldSpecs, K extends string> = {
  readonly [F in K & keyof S]?: PlainValueOf<S, F> & ValueOf<S, F>
}

/** The field values that a list shows for one document. Unset and null values are omitted. */
export type ShownFields<S extends FieldSpecs, K extends string> = [Exclude<K, keyof S>] extends [never]
  ? RootValues<S, K>
  : RootValues<S, K> & { readonly [F in Exclude<K, keyof S>]?: ValueOf<S, F> }

/** A value to match, a list of alternatives, or a comparison. Text is matched case-insensitively. */
type ConditionOn<V> =
  | V
  | readonly V[]
  | (Omit<Comparison, 'not'> & { /** The field has none of these values. */ readonly not?: V | readonly V[] })

/** Conditions on the listed fields and the id, all of which must hold. */
type ConditionsOn<S extends FieldSpecs, K extends string> = {
  readonly [F in K]?: ConditionOn<ElementOf<ValueOf<S, F>>> | ConditionOn<PlainValueOf<S, F>>
} & { readonly id?: ConditionOn<string> }

/** A filter: conditions on fields that must all hold, search words, or an array of both. */
export type ListWhere<S extends FieldSpecs, K extends string> =
  string | ConditionsOn<S, K> | readonly (string | ConditionsOn<S, K>)[]

/** The filter, order and length of a document list. */
export interface ListOptions<S extends FieldSpecs, K extends string> {
  /** Filters the documents. Defaults to all that the user may read. */
  readonly where?: ListWhere<S, K>
  /**
   * Text that a person has typed. Finds the documents that have a word beginning with each of its words, ignoring case
   * and accents. The best 50 come first, unless `sort` or `limit` is given.
   */
  readonly search?: string | undefined
  /** The field to sort by; default `id`. A `-` prefix sorts descending. Documents without the field come last. */
  readonly sort?: K | 'id' | `-${K | 'id'}`
  /**
   * The locale for sorting strings, such as `de` or `navigator.language`. Puts "Äpfel" next to "Apfel", and "Part 2"
   * before "Part 10". By default, strings are sorted by code unit, ignoring case.
   */
  readonly locale?: string
  /** Maximum number of items. */
  readonly limit?: number
  /**
   * Keeps the listed documents on this device while the list is open, so that they can be opened offline. Each one uses
   * memory, so narrow the list with `where` and `limit`.
   */
  readonly keep?: boolean
}

/** `type`, `types` and `seed` apply whenever the collection opens a document, including for `keep`. */
export interface CollectionOptions<S extends FieldSpecs, K extends ListField<S>> extends OpenOptions {
  /** The schema of the documents. */
  readonly schema: Schema<S>
  /** The fields included in list items. */
  readonly fields: readonly K[]
  /** The fields whose whole text `search` covers, the most important first. Default: `fields`. */
  readonly searched?: readonly FieldPath<S>[]
}

/** A set of documents whose ids share a prefix. */
export interface Collection<S extends FieldSpecs, K extends ListField<S>> {
  /**
   * Returns a list that stays up to date until it is closed. Offline, it draws on the documents that were previously
   * listed or edited on this device. Throws `CLIENT_ARGUMENT`.
   */
  find(options?: ListOptions<S, K>): DocumentList<S, K>
  /** Opens a document like `client.open`. `name` is its id without the collection's prefix. */
  open(name: string, options?: OpenOptions): OpenDoc<S>
}

/** A document in a list, which can be shown without opening it. */
export interface ListItem<S extends FieldSpecs, K extends ListField<S>> {
  /** The document's id, unique within its tenant. */
  readonly id: string
  /** The values of the fields that the list selects. */
  readonly fields: ShownFields<S, K>
  /**
   * The state of an encrypted document that this device cannot read, such as `invited` or `locked`. Such items have no
   * field values, ignore `where`, and come last.
   */
  readonly unreadable?: string
  /**
   * For an owner of an encrypted document, the people who have a grant and wait for `share`, for example after they
   * have redeemed an invitation. Absent if there are none, and in the results of `search`.
   */
  readonly waiting?: readonly string[]
  /** With `search`, a passage of each searched field that has a match. */
  readonly snippets?: readonly Snippet[]
}

/** What a search has covered and found. */
export interface SearchStatus {
  /** `device` if only the documents on this device were searched, as happens offline and with encryption. */
  readonly scope: 'server' | 'device'
  /** The number of matches, including those beyond `limit`. */
  readonly total: number
  /** False if there may be more matches than `total` in that scope. */
  readonly isTotalExact: boolean
}

/** A filtered, sorted list of documents that the server keeps up to date. */
export interface DocumentList<S extends FieldSpecs = FieldSpecs, K extends ListField<S> = PlainField<S>> {
  /** The current items. The array's identity changes only when its content does. */
  readonly items: readonly ListItem<S, K>[]
  /** Whether the server is currently sending updates for the list. */
  readonly isLive: boolean
  /** The reason why the server refused the list or the client's key, if it did. */
  readonly refusal: string | undefined
  /** Defined once a list with `search` has results. */
  readonly search?: SearchStatus | undefined
  /** Resolves when the server has sent the initial items or has refused the list. */
  readonly loaded: Promise<void>
  /** Calls `listener` when any of the values above changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
  /** Ends the subscription. Call it when the list is no longer shown. */
  close(): void
}
