/** The handle of a node, whose properties are named by the terms of a context. */
import { refuse } from '../errors.ts'
import { Handle } from '../kernel/handle.ts'
import { splitKey } from './dataset.ts'
import { LinkedList } from './linked-list.ts'
import { LinkedText } from './linked-text.ts'
import { distinct, without } from './property.ts'
import type { Stored } from './stored.ts'
import { isList, type Term } from './terms.ts'
import type { LinkedValue } from './types.ts'
import type { Definition, Vocabulary } from './vocabulary.ts'

/** One value or several. For a term with `"@container": "@list"`, they are the items of the list. */
export type LinkedValues = LinkedValue | readonly LinkedValue[]

/** Converts the values of a property for storage. @internal */
export function termsOf(vocabulary: Vocabulary, definition: Definition, values: LinkedValues): Term[] {
  const terms = (Array.isArray(values) ? values : [values]).map((value) => vocabulary.term(value, definition))
  const isWrapped = !Array.isArray(values) && terms.every(isList)
  return definition.isList && !isWrapped ? [terms] : distinct(terms)
}

/** The text handles in use. Input bindings compare them to detect that another text was selected. */
const texts = new WeakMap<object, Map<string, LinkedText>>()

/**
 * A subject in one graph. It exists while it has a value. Methods throw `CORE_VALUE_INVALID` for a property that is
 * neither an IRI nor a term of the context, and for invalid values.
 * @typeParam P the names of properties.
 */
export class LinkedNode<P extends string = string> extends Handle {
  readonly #stored: Stored
  readonly #key: string

  /** @internal */
  constructor(stored: Stored, key: string) {
    super()
    this.#stored = stored
    this.#key = key
  }

  /** The node's IRI, or its blank node id. */
  get id(): string {
    return splitKey(this.#key)[1]
  }

  /** The name of the node's graph. Undefined for the default graph. */
  get graph(): string | undefined {
    return splitKey(this.#key)[0] || undefined
  }

  #read(property: string, which: 'terms' | 'conflicts'): LinkedValue[] {
    const { vocabulary } = this.#stored
    const definition = vocabulary.property(property)
    const terms = this.#stored.property(this.#key, definition.predicate)[which]
    const items = definition.isList && which === 'terms' ? terms.flat() : terms
    return items.map((term) => vocabulary.value(term, definition))
  }

  /** Returns the value of a property, or the first of several. */
  get(property: P): LinkedValue | undefined {
    return this.getAll(property)[0]
  }

  /** Returns all values of a property, in the same order on every replica. */
  getAll(property: P): LinkedValue[] {
    return this.#read(property, 'terms')
  }

  /** Returns the hidden values of a `single` or `text` property, newest first. `set` discards them. */
  conflicts(property: P): LinkedValue[] {
    return this.#read(property, 'conflicts')
  }

  /** Replaces the values of a property, writing only the difference. Returns the node. */
  set(property: P, values: LinkedValues): this {
    const { vocabulary } = this.#stored
    const definition = vocabulary.property(property)
    this.#stored.writeProperty(this.#key, definition.predicate, termsOf(vocabulary, definition, values))
    return this
  }

  /** Adds values to a set, appends them to a list, or replaces a single value. Returns the node. */
  add(property: P, ...values: LinkedValue[]): this {
    const { predicate, isList: isOrdered } = this.#stored.vocabulary.property(property)
    if (isOrdered) this.list(property).push(...values)
    else if (values.length > 0) {
      const [present, added] = [this.#stored.property(this.#key, predicate), this.#terms(property, values)]
      const kept = this.#stored.settings.modes.has(predicate) ? [] : present.terms
      this.#stored.writeProperty(this.#key, predicate, [...kept, ...added])
      present.renew(added)
    }
    return this
  }

  /** Removes the given values of a property or, without a second argument, all. Returns whether there were any. */
  delete(property: P, ...given: [] | [values: LinkedValues]): boolean {
    const { predicate, isList: isOrdered } = this.#stored.vocabulary.property(property)
    const present = this.#stored.property(this.#key, predicate)
    const removed = this.#terms(property, given.flat())
    const remaining = present.terms.map((term) => (isOrdered && isList(term) ? without(term, removed) : term))
    const kept = given.length === 0 ? [] : without(remaining, removed)
    if (present.shows(kept)) return false
    this.#stored.writeProperty(this.#key, predicate, kept)
    return true
  }

  #terms(property: P, values: readonly LinkedValue[]): Term[] {
    const { vocabulary } = this.#stored
    const definition = vocabulary.property(property)
    return values.map((value) => vocabulary.term(value, definition))
  }

  /** Returns a property as a text. Throws `CORE_PRECONDITION_FAILED` unless the schema lists it in `text`. */
  text(property: P): LinkedText {
    const definition = this.#stored.vocabulary.property(property)
    if (this.#stored.settings.modes.get(definition.predicate) !== 'text') {
      refuse('CORE_PRECONDITION_FAILED', `"${property}" is not listed in the option "text" of linkedData()`)
    }
    const known = texts.get(this.#stored.map) ?? new Map<string, LinkedText>()
    const name = `${this.#key}\t${property}`
    const text = known.get(name) ?? new LinkedText(this.#stored, this.#key, definition)
    texts.set(this.#stored.map, known.set(name, text))
    return text
  }

  /** Returns the `@list` of a property. The first insertion creates it. */
  list(property: P): LinkedList {
    return new LinkedList(this.#stored, this.#key, this.#stored.vocabulary.property(property))
  }

  /** Returns the properties that have values: as terms where the context has one, otherwise as IRIs. */
  properties(): P[] {
    const { vocabulary } = this.#stored
    return [...this.#stored.node(this.#key).keys()].map((predicate) => vocabulary.name(predicate) as P)
  }

  /** Returns `@id` and the properties. Those in `single` and `text` have a value, all others an array. */
  toJSON(): { readonly '@id': string } & { readonly [K in P]?: LinkedValues } {
    const { vocabulary, settings } = this.#stored
    const members = this.properties().map((name) => {
      const definition = vocabulary.property(name)
      return [name, settings.modes.has(definition.predicate) && !definition.isList ? this.get(name) : this.getAll(name)]
    })
    return { '@id': this.id, ...Object.fromEntries(members) }
  }
}
