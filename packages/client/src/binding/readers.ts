/** Tracks the data that each selector reads, so that a change re-runs only the affected selectors. */
import type { FieldSpecs, Fields, Path, RootFields } from '@joinery/core'
import { type Tracking, trackingOf } from '@joinery/core/internal'
import { callSafely } from '../common/listeners.ts'
import type { LiveDocEvent } from '../local/types.ts'

/** The subset of the document API that dependency tracking needs. */
export interface Readable<S extends FieldSpecs> {
  readonly root: Fields<S>
  subscribe(listener: (event: LiveDocEvent) => void): () => void
}

export class Readers<S extends FieldSpecs> {
  declare readonly doc: Readable<S>
  /** Incremented on each document event. */
  version = 0
  readonly #listeners = new Map<string, Set<() => void>>()
  readonly #tracking: Tracking | undefined

  /** @param tracking by default, reads are tracked once the document has a list, a map or a tree. */
  constructor(doc: Readable<S>, tracking?: Tracking) {
    this.doc = doc
    this.#tracking = tracking
    doc.subscribe(({ origin, patches }) => {
      this.version += 1
      if (this.#listeners.size === 0) return
      const concerned = new Set<() => void>()
      const changed = origin === 'reset' ? undefined : this.tracking?.changedKeys(doc.root, patches)
      for (const key of changed ?? this.#listeners.keys()) {
        for (const listener of this.#listeners.get(key) ?? []) concerned.add(listener)
      }
      for (const listener of concerned) callSafely(listener)
    })
  }

  get tracking(): Tracking | undefined {
    return this.#tracking ?? trackingOf(this.doc.root)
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

/** Depends on the key of the root, which every change invalidates. */
const runUntracked: Tracking['trackReads'] = (root, selector, keys) => {
  keys.add('')
  return (typeof selector === 'function' && selector(root)) as never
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
    const { version, doc, tracking } = this.#readers
    // Without a listener there are no invalidations, so recompute after any change.
    if (this.#at === undefined || (this.#listener === undefined && this.#at !== version)) {
      const keys = new Set<string>()
      try {
        const run = tracking?.trackReads ?? runUntracked
        this.#value = this.#share(this.#value, run(doc.root as RootFields<S>, this.#selector, keys))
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
