/** A hook that selects data from a document and re-renders only when that data changes. */

import type { FieldSpecs, JsonValue, RootFields } from '@joinery/core'
import { SelectorReader } from '@joinery/core/internal'
import { useEffect, useMemo, useRef, useSyncExternalStore } from 'react'
import { shownIn } from '../binding/select.ts'
import { readableOf, type Selected } from '../binding/selected.ts'
import { share } from '../binding/share.ts'
import type { LiveDoc } from '../document/types.ts'

/**
 * Returns the result of `selector`, and re-renders only when it changes by value. Unchanged objects within it keep
 * their identity, so memoized children need not re-render either.
 *
 * @param selector returns plain values (`root.items.toJSON()`) or live fields and elements, such as a text for an
 *   editor. Live objects keep their identity, and the component re-renders when their data changes. The selector runs
 *   again only if data that it read has changed, or if a different function is passed.
 */
export function useValue<S extends FieldSpecs, T>(doc: LiveDoc<S, JsonValue>, selector: (root: RootFields<S>) => T): T {
  const last = useRef<Selected<T> | undefined>(undefined)
  const { subscribe, read } = useMemo(() => {
    const select = (root: RootFields<S>): Selected<T> => {
      const value = selector(root)
      return { value, shown: shownIn(value) }
    }
    return new SelectorReader(readableOf(doc), select, (before, now) => share(before ?? last.current, now))
  }, [doc, selector])
  const selected = useSyncExternalStore(subscribe, read, read)
  useEffect(() => {
    last.current = selected
  })
  return selected.value
}
