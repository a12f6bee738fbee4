/** Tracks the data that each selector reads, so that a change re-runs only the affected selectors. */
import type { FieldSpecs, Fields, Path, RootFields } from '@joinery/core'
import { changedKeys, trackReads } from '@joinery/core/internal'
import { callSafely } from '../common/listeners.ts'
import type { LiveDocEvent } from '../local/types.ts'

/** The subset of the document API that dependency tracking needs. */
export interface Readable<S extends FieldSpecs> {
  readonly root: Fields<S>
  subscribe(listener: (event: LiveDocEvent) => void): () => void
}

export class Readers<S extends FieldSpecs> {
  readonly doc: Readable<S>
  /** Incremented on each document event. */
  version = 0
  readonly #listeners = new Map<string, Set<() => void>>()

  constructor(doc: Readable<S>) {
    this.doc = doc
    doc.subscribe(({ origin, patches }) => {
      this.version += 1
      if (this.#listeners.size === 0) return
      const concerned = new Set<() => void>()
      for (const key of origin === 'reset' ? this.#listeners.keys() : changedKeys(doc.root, patches)) {
        for (const listener of this.#listeners.get(key) ?? []) concerned.add(listener)
      }
      for (const listener of concerned) callSafely(listener)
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

const NO_KEYS: ReadonlySet<string> = new Set()

/** Caches a selector's result, and recomputes it only if its dependencies may have changed. */
export class Reader<S extends FieldSpecs, T> {
  readonly #readers: Readers<S>
  readonly #selector: Path | ((root: RootFields<S>) => T)
  readonly #share: (before: T | undefined, now: T) => T
  #value: T | undefined
  #keys = NO_KEYS
  /** The document version at which `#value` was valid, or undefined if `#value` has been invalidated. */
  #at: number | undefined
  #listener: (() => void) | undefined

  /** @param share combines the previous and the new result, for structural sharing. */
  constructor(
    readers: Readers<S>,
    selector: Path | ((root: RootFields<S>) => T),
    share: (before: T | undefined, now: T) => T = (_, now) => now,
  ) {
    this.#readers = readers
    this.#selector = selector
    this.#share = share
  }

  readonly read = (): T => {
    const { version, doc } = this.#readers
    // Without a listener there are no invalidations, so recompute after any change.
    if (this.#at === undefined || (this.#listener === undefined && this.#at !== version)) {
      const keys = new Set<string>()
      try {
        this.#value = this.#share(this.#value, trackReads(doc.root as RootFields<S>, this.#selector, keys))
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
