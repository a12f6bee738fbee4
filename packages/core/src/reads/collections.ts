/**
 * Tracks what a selector reads of lists, trees and maps. They are wrapped in proxies that distinguish reading one
 * element or the order from reading everything.
 */

import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Target } from '../kernel/repetition.ts'
import { recordSpecs, type Spec } from '../kernel/spec.ts'
import * as tags from '../kernel/tags.ts'
import { CONTENT, type CollectionReads, type Dependencies, keysOf, MEMBERS } from './keys.ts'

/** Collection methods that read a single element. */
const ONE = /^(get|byId|has)$/
/** Collection members that return sizes, ids or positions without reading the fields of any element. */
const ORDER = /^(length|size|keys|idAt|indexOf)$/
/** Collection methods that return elements without reading their fields. */
const ELEMENTS = /^(values|entries|at|slice|map|filter|find|findIndex|forEach|some|every|children|parent|pathTo)$/

export class CollectionProxies implements CollectionReads {
  readonly #reads: Dependencies
  readonly #views = new Map<Container, object>()
  readonly #collections = new Map<unknown, Container>()
  /** Collections that the selector used for more than looking up single elements. */
  readonly #listed = new Set<Container>()

  constructor(reads: Dependencies) {
    this.#reads = reads
  }

  noteRequired(container: Container): void {
    for (let at: Container | undefined = container; at !== undefined; at = at[$.place].parent) {
      const map = at[$.place].parent as { readonly values?: object } | undefined
      if ('required' in Object(map?.values)) this.#reads.note(CONTENT, at)
    }
  }

  viewOf(container: Container, spec: Spec | undefined): object | undefined {
    if (![tags.rga, tags.tree, tags.ormap].includes(container[$.tag])) return undefined
    return this.#views.get(container) ?? this.#wrap(container, spec?.inner?.[0])
  }

  behind(value: unknown): Container | undefined {
    return this.#collections.get(value)
  }

  #wrap(collection: Container, elements: Spec | undefined): object {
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
    const isShallow = elements !== undefined && recordSpecs.has(elements) && (ORDER.test(name) || ELEMENTS.test(name))
    this.#reads.note(isShallow ? MEMBERS : CONTENT, collection)
    this.#listed.add(collection)
    this.#reads.held.add(collection)
    return method || member
  }

  #element(collection: Container, step: string | number, result: unknown, spec: Spec | undefined): unknown {
    if (!this.#listed.has(collection)) this.#reads.held.delete(collection)
    const element = collection[$.find]?.(step)
    if (element !== undefined) return this.#reads.handOut(result, element, spec)
    this.#reads.note(CONTENT, collection, step)
    return result
  }
}

export function addMisfits(container: Container, changed: Set<string>): void {
  const { parent } = container[$.place]
  if (parent === undefined) return
  if (container[$.tag] !== tags.struct && parent[$.tag] !== tags.struct) changed.add(keysOf(parent)[0] + MEMBERS)
  addMisfits(parent, changed)
}
