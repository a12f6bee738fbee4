'use client'
/**
 * Live document lists for React. A separate entry point, so that only pages with lists load this code.
 *
 *     const { items } = useCollection('card/', { schema, fields: ['title', 'status'], where: { status: 'open' } })
 */
import type { FieldSpecs } from '@joinery/core'
import { useSyncExternalStore } from 'react'
import { heldList, NOTHING, type ShownList } from '../binding/held-list.ts'
import { never } from '../binding/no-ops.ts'
import type { CollectionOptions, ListField, ListOptions } from '../lists/collection-types.ts'
import { useClient } from './provider.ts'

export type { ShownList }

/** Options of `useCollection`: the documents to list, their fields, filter and order. */
export interface UseCollectionOptions<S extends FieldSpecs, K extends ListField<S>>
  extends CollectionOptions<S, K>,
    ListOptions<S, K> {}

/**
 * Returns the matching documents whose ids begin with `prefix`, and re-renders when they change. Unchanged items keep
 * their identity. Components with the same query share one list. Empty during server-side rendering.
 *
 * @param options `schema` must be defined outside of components; the other options may be new on each render.
 */
export function useCollection<S extends FieldSpecs, K extends ListField<S>>(
  prefix: string,
  options: UseCollectionOptions<S, K>,
): ShownList<S, K> {
  const client = useClient()
  const list = client && heldList(client, prefix, options)
  const read = (): ShownList<S, K> => list?.read() ?? (NOTHING as unknown as ShownList<S, K>)
  return useSyncExternalStore(list?.subscribe ?? never, read, read)
}
