/** What a function reads of a document; the component re-renders only when it changes. */
import type { FieldSpecs, JsonValue, RootFields } from '@joinery/core'
import { useEffect, useMemo, useRef, useSyncExternalStore } from 'react'
import type { LiveDoc } from '../document-types.ts'
import { Reader, Readers } from '../readers.ts'
import { shownIn } from '../select.ts'
import { share } from './share.ts'

interface Selected<T> {
  readonly value: T
  /** The data of live fields and elements in the value. */
  readonly shown: readonly unknown[]
}

/**
 * What `selector` reads of a document. Re-renders only when it changes, compared by value. Unchanged objects in it keep their identity, so that
 * memoised components below need not re-render either.
 *
 * @param selector answers plain values (`root.items.toJSON()`), or live fields and elements to be passed on, such as a text for an editor. These stay
 *   the same objects; the component re-renders when their data changes. The function is called again only when something that
 *   it has read changed, or when it is another function.
 */
export function useValue<S extends FieldSpecs, T>(doc: LiveDoc<S, JsonValue>, selector: (root: RootFields<S>) => T): T {
  const last = useRef<Selected<T> | undefined>(undefined)
  const { subscribe, read } = useMemo(() => {
    const select = (root: RootFields<S>): Selected<T> => {
      const value = selector(root)
      return { value, shown: shownIn(value) }
    }
    return new Reader(readersOf(doc), select, (before, now) => share(before ?? last.current, now))
  }, [doc, selector])
  const selected = useSyncExternalStore(subscribe, read, read)
  useEffect(() => {
    last.current = selected
  })
  return selected.value
}

const readers = new WeakMap<object, Readers<FieldSpecs>>()

/** One for each document, for as long as that exists. */
function readersOf<S extends FieldSpecs>(doc: LiveDoc<S, JsonValue>): Readers<S> {
  const known = readers.get(doc) ?? (new Readers(doc) as unknown as Readers<FieldSpecs>)
  readers.set(doc, known)
  return known as unknown as Readers<S>
}
