/** Tracks the data that each selector reads, so that a change re-runs only the affected selectors. */

import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import { usesCollections } from '../platform/uses.ts'
import { changedKeys } from './keys.ts'
import { recordOf } from './records.ts'
import { trackReads } from './track.ts'

/** The subset of the document API that dependency tracking needs. */
export interface Readable<R extends object> {
  readonly root: R
  subscribe(listener: (event: { readonly origin: string; readonly patches: readonly Patch[] }) => void): () => void
}

/** A function that reads from a root, or a path. */
export type Selection<R, T> = Path | ((root: R) => T)

/** The index of the selectors of one document. */
class Readers {
  /** Incremented on each document event. */
  version = 0
  readonly #listeners = new Map<string, Set<() => void>>()

  constructor(doc: Readable<object>) {
    doc.subscribe(({ origin, patches }) => {
      this.version += 1
      if (this.#listeners.size === 0) return
      const concerned = new Set<() => void>()
      for (const key of origin === 'reset' ? this.#listeners.keys() : changedKeys(doc.root, patches)) {
        for (const listener of this.#listeners.get(key) ?? []) concerned.add(listener)
      }
      for (const listener of concerned) {
        try {
          listener()
        } catch (error) {
          // The other listeners must still be called.
          void Promise.reject(error)
        }
      }
    })
  }

  /** Unsubscribes a listener from the keys in `before` and subscribes it to the keys in `now`. */
  move(listener: () => void, before: ReadonlySet<string>, now: ReadonlySet<string>): void {
    for (const key of before) {
      const listeners = this.#listeners.get(key)
      listeners?.delete(listener)
      if (listeners?.size === 0) this.#listeners.delete(key)
    }
    for (const key of now) {
      const listeners = this.#listeners.get(key)
      if (listeners === undefined) this.#listeners.set(key, new Set([listener]))
      else listeners.add(listener)
    }
  }
}

const indexes = /* @__PURE__ */ new WeakMap<object, Readers>()

const NO_KEYS: ReadonlySet<string> = new Set()

/** Caches a selector's result, and recomputes it only if its dependencies may have changed. */
export class SelectorReader<R extends object, T> {
  readonly #doc: Readable<R>
  readonly #readers: Readers
  readonly #selector: Selection<R, T>
  readonly #share: (before: T | undefined, now: T) => T
  #value: T | undefined
  #keys = NO_KEYS
  /** The document version at which `#value` was valid, or undefined if `#value` has been invalidated. */
  #at: number | undefined
  #listener: (() => void) | undefined

  /** @param share combines the previous and the new result, for structural sharing. */
  constructor(
    doc: Readable<R>,
    selector: Selection<R, T>,
    share: (before: T | undefined, now: T) => T = (_, now) => now,
  ) {
    this.#doc = doc
    this.#readers = indexes.get(doc) ?? new Readers(doc)
    indexes.set(doc, this.#readers)
    this.#selector = selector
    this.#share = share
  }

  readonly read = (): T => {
    const { version } = this.#readers
    // Without a listener there are no invalidations, so recompute after any change.
    if (this.#at === undefined || (this.#listener === undefined && this.#at !== version)) {
      const keys = new Set<string>()
      try {
        this.#value = this.#share(this.#value, trackReads(this.#doc.root, this.#selector, keys))
      } finally {
        if (this.#listener !== undefined) this.#readers.move(this.#onChange, this.#keys, keys)
        this.#keys = keys
      }
    }
    this.#at = version
    return this.#value as T
  }

  readonly #onChange = (): void => {
    this.#at = undefined
    this.#listener?.()
  }

  /** Subscribes to changes in the selector's dependencies. Supports only one listener at a time. */
  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.#at !== this.#readers.version) this.#at = undefined
    this.#listener = listener
    this.#readers.move(this.#onChange, NO_KEYS, this.#keys)
    return () => {
      this.#listener = undefined
      this.#readers.move(this.#onChange, this.#keys, NO_KEYS)
    }
  }
}

/** Returns undefined unless the document has a list, a map or a tree, with which `SelectorReader` is bundled. */
export function trackedReader<R extends object, T>(
  doc: Readable<R>,
  selector: Selection<R, T>,
): SelectorReader<R, T> | undefined {
  if (!usesCollections) return undefined
  const collections = recordOf(doc.root)?.[0][$.place].site.collections as Tracking | undefined
  return collections && new collections.SelectorReader(doc, selector)
}

export interface Tracking {
  readonly SelectorReader: typeof SelectorReader
}
