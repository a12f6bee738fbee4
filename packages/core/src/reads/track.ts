/**
 * Tracks which records and fields a selector reads. Records report their own reads. Lists, trees and maps are wrapped
 * in proxies that distinguish reading one element or the order from reading everything.
 */

import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { Target } from '../kernel/repetition.ts'
import { recordSpecs, type Spec } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import { isPlain } from './is-plain.ts'
import { CONTENT, keysOf, MEMBERS, type Part, partAt, SHAPE } from './keys.ts'
import { observe, recordOf, rootKeyOf } from './records.ts'

/** Above this many keys, it is cheaper to track whole root fields. */
const KEYS_MAX = 128
/** Collection methods that read a single element. */
const ONE = /^(get|byId|has)$/
/** Collection members that return sizes, ids or positions without reading the fields of any element. */
const ORDER = /^(length|size|keys|idAt|indexOf)$/
/** Collection methods that return elements without reading their fields. */
const ELEMENTS = /^(values|entries|at|slice|map|filter|find|findIndex|forEach|some|every|children|parent|pathTo)$/

/**
 * Runs a selector and returns its result. For a path, only records the dependency and returns nothing.
 * @param keys receives the keys that the selector reads, even if it throws.
 */
export function trackReads<R extends object, T>(root: R, selector: Path | ((root: R) => T), keys: Set<string>): T {
  const reads = new Reads(keys)
  if (typeof selector !== 'function') return reads.notePath(...partAt(root, selector)) as never
  return observe(
    root,
    () => reads.unwrap(selector(root)) as never,
    keys,
    (record, field, handle, spec) => (field ? reads.handOut(handle, field, spec) : reads.note(CONTENT, record)),
  )
}

/** Collects the dependencies of one run of a selector. */
class Reads {
  readonly #keys: Set<string>
  readonly #views = new Map<Container, object>()
  readonly #collections = new Map<unknown, Container>()
  /** The containers handed to the selector. An opaque result may hold references to any of them. */
  readonly #held = new Set<Container>()
  /** Collections that the selector used for more than looking up single elements. */
  readonly #listed = new Set<Container>()

  constructor(keys: Set<string>) {
    this.#keys = keys
  }

  /** Records a dependency on a value's `CONTENT`, `SHAPE` or `MEMBERS`, and on the shape of all its ancestors. */
  note(aspect: string, ...[container, step]: Part): void {
    if (this.#keys.size > KEYS_MAX) {
      this.#keys.add(rootKeyOf(container))
      return
    }
    const way = keysOf(container, step)
    this.#keys.add(way[0] + aspect)
    for (const key of way) this.#keys.add(key + SHAPE)
  }

  /** Adds a dependency on a value. Includes enclosing records with required fields, since an edit can hide them. */
  notePath(...[container, step]: Part): void {
    this.note(CONTENT, container, step)
    for (let at: Container | undefined = container; at !== undefined; at = at[$.place].parent) {
      const map = at[$.place].parent as { readonly values?: object } | undefined
      if ('required' in Object(map?.values)) this.note(CONTENT, at)
    }
  }

  /** Records a read and returns the handle for the selector, wrapped in a proxy if it is a collection. */
  handOut(handle: unknown, container: Container, spec: Spec | undefined): unknown {
    const isCollection = handle === container && [tags.rga, tags.tree, tags.ormap].includes(container[$.tag])
    this.note(isCollection || (this.#isRecordSpec(spec) && recordOf(handle)) ? SHAPE : CONTENT, container)
    this.#held.add(container)
    return isCollection ? (this.#views.get(container) ?? this.#viewOf(container, spec?.inner?.[0])) : handle
  }

  #viewOf(collection: Container, elements: Spec | undefined): object {
    // A map hides records that lack a required field, so an edit inside a record can change the map's keys.
    const spec = collection[$.tag] === tags.ormap && 'required' in (elements ?? {}) ? undefined : elements
    const view = new Proxy(collection, { get: (_, name) => this.#member(collection, name, spec) })
    this.#views.set(collection, view)
    this.#collections.set(view, collection)
    return view
  }

  #member(collection: Container, key: string | symbol, elements: Spec | undefined): unknown {
    const name = key === Symbol.iterator ? 'values' : String(key)
    const member: unknown = Reflect.get(collection, key)
    const method = typeof member === 'function' && (member.bind(collection) as (id: string) => unknown)
    if (method && ONE.test(name)) {
      return (id: string) => {
        const isListId = name === 'byId' && collection[$.tag] === tags.rga
        const step = isListId ? ((collection as Target).indexOf(id) ?? -1) : id
        return this.#element(collection, step, method(id), elements)
      }
    }
    const isShallow = this.#isRecordSpec(elements) && (ORDER.test(name) || ELEMENTS.test(name))
    this.note(isShallow ? MEMBERS : CONTENT, collection)
    this.#listed.add(collection)
    this.#held.add(collection)
    return method || member
  }

  #element(collection: Container, step: string | number, result: unknown, spec: Spec | undefined): unknown {
    if (!this.#listed.has(collection)) this.#held.delete(collection)
    const element = collection[$.find]?.(step)
    if (element !== undefined) return this.handOut(result, element, spec)
    this.note(CONTENT, collection, step)
    return result
  }

  /** Records dependencies on the live handles in a result, and replaces proxies with their collections. */
  unwrap(value: unknown): unknown {
    if (Object(value) !== value) return value
    const collection = this.#collections.get(value)
    const live = collection ?? recordOf(value)?.[0]
    if (live !== undefined) this.note(CONTENT, live)
    else if (Array.isArray(value) || isPlain(value)) this.#unwrapMembers(value)
    else if (!isHandle(value)) {
      for (const container of this.#held) this.note(CONTENT, container)
      this.#held.clear()
    }
    return collection ?? value
  }

  #isRecordSpec(spec: Spec | undefined): boolean {
    return spec !== undefined && recordSpecs.has(spec)
  }

  #unwrapMembers(value: object): void {
    for (const [key, each] of Object.entries(value)) {
      const unwrapped = this.unwrap(each)
      if (!Object.is(unwrapped, each)) Reflect.set(value, key, unwrapped)
    }
  }
}

/** Whether a value is a live field handle, whose read has already been recorded. */
function isHandle(value: unknown): boolean {
  return Object(value)[Symbol.toStringTag] === 'Joinery'
}
