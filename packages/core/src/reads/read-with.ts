/**
 * Notes what a selector reads of a document. Records report the fields that are read. Lists, trees and maps are handed
 * out as views, which tell reading one element or the order from reading everything.
 */
import { recordSpecs } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import { Handle } from '../kernel/handle.ts'
import * as $ from '../kernel/members.ts'
import type { Path } from '../kernel/patch.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Rga } from '../types/rga.ts'
import * as tags from '../types/tag-numbers.ts'
import { CONTENT, keysOf, MEMBERS, type Part, partAt, type RecordHandle, SHAPE } from './keys.ts'

/** With more keys, a selector reads much of the document: noting whole root fields is then cheaper. */
const KEYS_MAX = 128
/** Members of collections that read one element. */
const ONE = /^(get|byId|has)$/
/** Members that return elements, ids or positions, and read nothing inside a record. */
const SHALLOW =
  /^(length|size|keys|values|entries|idAt|indexOf|at|slice|map|filter|find|findIndex|forEach|some|every|children|parent|pathTo)$/

/**
 * Returns the result of a selector. A path reads the part there, and has no result.
 * @param keys receives what the selector reads, also if it throws.
 */
export function readWith<R extends object, T>(root: R, selector: Path | ((root: R) => T), keys: Set<string>): T {
  const [top] = (root as RecordHandle)[$.parts]
  const { site } = top[$.place]
  /** The views of collections, and the collections of views. */
  const views = new Map<unknown, object>()
  const collections = new Map<unknown, Container>()
  /** What the selector has got hold of, and may have put where its result cannot be searched. */
  const held = new Set<Container>()
  let isRootRead = false

  function note(suffix: string, ...[container, step]: Part): void {
    const { parent, step: own } = container[$.place]
    if (keys.size > KEYS_MAX && parent !== undefined) note(CONTENT, parent, own)
    else {
      const way = keysOf(container, step)
      keys.add(way[0] + suffix)
      for (const key of way) keys.add(key + SHAPE)
    }
  }

  /** What the selector gets for the handle of a container. */
  function handOut(handle: unknown, container: Container, spec: Spec | undefined): unknown {
    const isCollection = handle === container && [tags.rga, tags.tree, tags.ormap].includes(container[$.tag])
    note(isCollection || (recordSpecs.has(spec as Spec) && isRecord(handle)) ? SHAPE : CONTENT, container)
    if (isCollection && views.has(container)) return views.get(container)
    held.add(container)
    return isCollection ? viewOf(container, spec?.inner?.[0]) : handle
  }

  function viewOf(collection: Container, elements: Spec | undefined): object {
    // An edit inside a record can hide or show its key, if the record requires fields.
    const spec = collection[$.tag] === tags.ormap && 'required' in (elements ?? {}) ? undefined : elements
    let isListed = false
    const view = new Proxy(collection, {
      get(_, name) {
        const member: unknown = Reflect.get(collection, name)
        const method = typeof member === 'function' && (member.bind(collection) as (id: string) => unknown)
        if (!method || !ONE.test(String(name))) {
          const isShallow = recordSpecs.has(spec as Spec) && (name === Symbol.iterator || SHALLOW.test(String(name)))
          note(isShallow ? MEMBERS : CONTENT, collection)
          isListed = true
          held.add(collection)
          return method || member
        }
        return (id: string) => {
          const step = name === 'byId' && collection[$.tag] === tags.rga ? ((collection as Rga).indexOf(id) ?? -1) : id
          const element = collection[$.find]?.(step)
          if (!isListed) held.delete(collection)
          if (element !== undefined) return handOut(method(id), element, spec)
          note(CONTENT, collection, step)
          return method(id)
        }
      },
    })
    views.set(collection, view)
    collections.set(view, collection)
    return view
  }

  /** Notes the live parts in a result, and replaces views with their collections. */
  function unwrap(value: unknown): unknown {
    if (Object(value) !== value) return value
    const collection = collections.get(value)
    if (collection !== undefined) note(CONTENT, collection)
    else if (isRecord(value)) note(CONTENT, value[$.parts][0])
    else if (Array.isArray(value) || isPlain(value)) {
      for (const [key, each] of Object.entries(value)) {
        const unwrapped = unwrap(each)
        if (unwrapped !== each) Reflect.set(value, key, unwrapped)
      }
    } else if (!(value instanceof Handle)) {
      for (const container of held) note(CONTENT, container)
      held.clear()
    }
    return collection ?? value
  }

  if (typeof selector !== 'function') return note(CONTENT, ...partAt(root, selector)) as T
  const outer = site.onRead
  site.onRead = (record, field, handle, spec) => {
    isRootRead ||= record === top
    return field === undefined ? note(CONTENT, record) : handOut(handle, field, spec)
  }
  try {
    return unwrap(selector(root)) as T
  } finally {
    site.onRead = outer
    // It may read a field that it got elsewhere, so any change may matter.
    if (!isRootRead) note(CONTENT, top)
  }
}

function isRecord(value: unknown): value is RecordHandle {
  return $.self in Object(value)
}

export function isPlain(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}
