/** Reference-counted live lists. Components with the same query share one list. */
import type { FieldSpecs, Schema } from '@joinery/core'
import { ClientError } from '@joinery/http-client/common'
import type { Client } from '../client/types.ts'
import { collection } from '../lists/collection.ts'
import type { CollectionOptions, DocumentList, ListField, ListOptions } from '../lists/collection-types.ts'

/** The state of a document list that a component renders. */
export type ShownList<S extends FieldSpecs, K extends ListField<S>> = Pick<
  DocumentList<S, K>,
  'items' | 'isLive' | 'refusal' | 'search'
>

export const NOTHING: ShownList<FieldSpecs, never> = { items: [], isLive: false, refusal: undefined }

/** Delay before closing an unused list: React may re-run effects, or another component may need the same list. */
const LINGER_MS = 1000

const lists = new WeakMap<Client, Map<string, HeldList<FieldSpecs, never>>>()

export function heldList<S extends FieldSpecs, K extends ListField<S>>(
  client: Client,
  prefix: string,
  { where, search, sort, locale, limit, keep, ...options }: CollectionOptions<S, K> & ListOptions<S, K>,
): HeldList<S, K> {
  const { schema, fields, searched } = options
  const asked = { where, sort, locale, limit, keep } as ListOptions<S, K>
  const open = lists.get(client) ?? new Map<string, unknown>()
  lists.set(client, open as Map<string, HeldList<FieldSpecs, never>>)
  const family = JSON.stringify([prefix, fields, searched, asked])
  const key = family + (search ?? '')
  const known = open.get(key) as HeldList<S, K> | undefined
  if (known?.schema === schema) return known
  const find = (): DocumentList<S, K> => collection(client, prefix, options).find({ ...asked, search })
  // While a person types, the previous results stay until the new ones arrive.
  const previous = search?.trim() ? [...open].findLast(([other]) => other.startsWith(family))?.[1] : undefined
  const list = new HeldList(schema, find, () => open.delete(key), (previous as HeldList<S, K> | undefined)?.read())
  open.set(key, list)
  return list
}

/** A list that is open while components show it. */
class HeldList<S extends FieldSpecs, K extends ListField<S>> {
  readonly schema: Schema<S>
  readonly #find: () => DocumentList<S, K>
  readonly #onClose: () => void
  #list: DocumentList<S, K> | undefined
  #shown: ShownList<S, K>
  /** Whether `#shown` has the items of an earlier search. */
  #isPrevious: boolean
  #holders = 0
  #ending: ReturnType<typeof setTimeout> | undefined

  constructor(schema: Schema<S>, find: () => DocumentList<S, K>, onClose: () => void, previous?: ShownList<S, K>) {
    this.#shown = previous ? { ...previous, isLive: false } : (NOTHING as unknown as ShownList<S, K>)
    this.#isPrevious = previous !== undefined
    this.schema = schema
    this.#find = find
    this.#onClose = onClose
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    clearTimeout(this.#ending)
    this.#holders += 1
    this.#open()
    const unsubscribe = this.#list?.subscribe(listener)
    return () => {
      unsubscribe?.()
      this.#holders -= 1
      if (this.#holders === 0) this.#ending = setTimeout(() => this.#close(), LINGER_MS)
    }
  }

  /** Returns a snapshot whose identity changes only when its content does. */
  read(): ShownList<S, K> {
    const { items, isLive, refusal, search } = this.#list ?? this.#shown
    this.#isPrevious &&= this.#list?.search === undefined && refusal === undefined
    const now = { items, isLive, refusal, ...(search && { search }) }
    const isSame = (['items', 'isLive', 'refusal', 'search'] as const).every((name) => now[name] === this.#shown[name])
    if (!isSame && !this.#isPrevious) this.#shown = now
    return this.#shown
  }

  /** Reports an invalid query as a refusal, since it may be a search that the user is still typing. */
  #open(): void {
    try {
      this.#list ??= this.#find()
    } catch (error) {
      if (!(error instanceof ClientError && error.code === 'CLIENT_ARGUMENT')) throw error
      this.#shown = { ...this.#shown, refusal: error.message }
    }
  }

  #close(): void {
    this.#list?.close()
    this.#list = undefined
    this.#onClose()
  }
}
