/** Those who read a document by selectors. A change costs nothing for those who have not read what changed, however many they are. */
import type { FieldSpecs, Fields, Path, RootFields } from '@joinery/core'
import { byRootField, readTools } from '@joinery/core/internal'
import type { LiveDocEvent } from './document-types.ts'
import { callSafely } from './listeners.ts'

/** The part of a document that is needed here. */
export interface Readable<S extends FieldSpecs> {
  readonly root: Fields<S>
  subscribe(listener: (event: LiveDocEvent) => void): () => void
}

let tracker = byRootField

/** Loads the code that tells single records apart. Until then, a selector depends on the root fields that it reads. */
export async function narrowReads(): Promise<void> {
  try {
    tracker = (await import('@joinery/core/internal/narrow-reads')).byRecord(readTools)
  } catch {
    // Selectors have the same results, and only run more often. The next document tries again.
  }
}

export class Readers<S extends FieldSpecs> {
  readonly doc: Readable<S>
  /** Grows with each event. */
  version = 0
  readonly #listeners = new Map<string, Set<() => void>>()

  constructor(doc: Readable<S>) {
    this.doc = doc
    void narrowReads()
    doc.subscribe(({ origin, patches }) => {
      this.version += 1
      if (this.#listeners.size === 0) return
      const concerned = new Set<() => void>()
      for (const key of origin === 'reset' ? this.#listeners.keys() : tracker.changed(doc.root, patches)) {
        for (const listener of this.#listeners.get(key) ?? []) concerned.add(listener)
      }
      for (const listener of concerned) callSafely(listener)
    })
  }

  /** Calls a listener from now on for other keys. */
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

/** What a selector answers. It is called again only if what it had read may have changed. */
export class Reader<S extends FieldSpecs, T> {
  readonly #readers: Readers<S>
  readonly #selector: Path | ((root: RootFields<S>) => T)
  readonly #share: (before: T | undefined, now: T) => T
  #value: T | undefined
  #keys = NO_KEYS
  /** The version that the value is of; undefined if that has changed. */
  #at: number | undefined
  #listener: (() => void) | undefined

  /** @param share makes the next value of the one before and what was read */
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
    // Without a listener, nobody has said whether this was concerned.
    if (this.#at === undefined || (this.#listener === undefined && this.#at !== version)) {
      const keys = new Set<string>()
      try {
        this.#value = this.#share(this.#value, tracker.read(doc.root as RootFields<S>, this.#selector, keys))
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

  /** Takes one listener at a time. */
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
