/** The interface to frameworks that track dependencies themselves, such as Vue and Svelte. */
import { nothing } from './no-ops.ts'

/** Returns a value, and makes the running computation depend on it. */
export type Getter<T> = () => T

export interface Reactivity {
  /** Creates a dependency. `trigger` invalidates the computations that have called `track`. */
  signal(): { track(): unknown; trigger(): void }
  /** Caches a computation. Its dependents run again only if the result changes. */
  derived<T>(compute: Getter<T>): Getter<T>
  /** Calls `run` now and whenever its dependencies change, except during SSR. It may return a cleanup function. */
  effect(run: () => (() => void) | undefined): void
}

export interface Source<T> {
  read(): T
  subscribe(listener: () => void): () => void
}

/** Makes an external source reactive until the component is destroyed. `sourceOf` runs before each `read`. */
export function observe<T>({ signal, derived, effect }: Reactivity, sourceOf: Getter<Source<T>>): Getter<T> {
  const { track, trigger } = signal()
  let subscribed: Source<T> | undefined
  let unsubscribe = nothing
  let isActive = false
  effect(() => {
    isActive = true
    trigger()
    return () => {
      isActive = false
      unsubscribe()
    }
  })
  return derived(() => {
    track()
    const source = sourceOf()
    // Subscribe here, since an effect would miss the changes made before it runs.
    if (isActive && source !== subscribed) {
      unsubscribe()
      unsubscribe = source.subscribe(trigger)
      subscribed = source
    }
    return source.read()
  })
}
