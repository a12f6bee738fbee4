/** Tracks which records and fields a selector reads. Records report their own reads; see also `collections.ts`. */

import type { Container } from '../kernel/container.ts'
import type { Path } from '../kernel/patch.ts'
import { recordSpecs, type Spec } from '../kernel/spec.ts'
import { isPlain } from './is-plain.ts'
import {
  CONTENT,
  type CollectionReads,
  type Dependencies,
  keysOf,
  type Part,
  partAt,
  SHAPE,
  trackingAt,
} from './keys.ts'
import { observe, recordOf, rootKeyOf } from './records.ts'

/** Above this many keys, it is cheaper to track whole root fields. */
const KEYS_MAX = 128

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

class Reads implements Dependencies {
  readonly held: Set<Container> = new Set()
  readonly #keys: Set<string>
  #collections: CollectionReads | undefined

  constructor(keys: Set<string>) {
    this.#keys = keys
  }

  note(aspect: string, ...[container, step]: Part): void {
    if (this.#keys.size > KEYS_MAX) {
      this.#keys.add(rootKeyOf(container))
      return
    }
    const way = keysOf(container, step)
    this.#keys.add(way[0] + aspect)
    for (const key of way) this.#keys.add(key + SHAPE)
  }

  #collectionsAt(container: Container): CollectionReads | undefined {
    this.#collections ??= trackingAt(container)?.track(this)
    return this.#collections
  }

  /** Adds a dependency on a value. */
  notePath(...[container, step]: Part): void {
    this.note(CONTENT, container, step)
    this.#collectionsAt(container)?.noteRequired(container)
  }

  handOut(handle: unknown, container: Container, spec: Spec | undefined): unknown {
    const view = handle === container ? this.#collectionsAt(container)?.viewOf(container, spec) : undefined
    this.note(view || (recordSpecs.has(spec as Spec) && recordOf(handle)) ? SHAPE : CONTENT, container)
    this.held.add(container)
    return view ?? handle
  }

  /** Records dependencies on the live handles in a result, and replaces proxies with their collections. */
  unwrap(value: unknown): unknown {
    if (Object(value) !== value) return value
    const collection = this.#collections?.behind(value)
    const live = collection ?? recordOf(value)?.[0]
    if (live !== undefined) this.note(CONTENT, live)
    else if (Array.isArray(value) || isPlain(value)) this.#unwrapMembers(value)
    else if (!isHandle(value)) {
      for (const container of this.held) this.note(CONTENT, container)
      this.held.clear()
    }
    return collection ?? value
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
