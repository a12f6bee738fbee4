/** Keeps a document open while a component uses it. */
import type { FieldSpecs, Schema } from '@joinery/core'
import { useCallback, useEffect, useState, useSyncExternalStore } from 'react'
import { handleOf } from '../binding/handles.ts'
import { inertDoc } from '../binding/inert.ts'
import { nothing } from '../binding/no-ops.ts'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import { useClient } from './provider.ts'

/** Options of `useDoc`. */
export interface UseDocOptions extends OpenOptions {
  /** Suspends until the document is ready. Storage errors are thrown to the nearest error boundary. */
  readonly suspense?: boolean
}

/**
 * Returns a document, which stays open until shortly after the last component that uses it unmounts. Re-renders when
 * `isReady` changes; use `useValue` to read content. During server-side rendering and hydration, returns an empty
 * placeholder that is not ready.
 *
 * @param schema must be defined outside of components. Throws `CLIENT_ARGUMENT` if `id` is open with another schema.
 *   In development, the document is reopened instead, for hot reloading.
 */
export function useDoc<S extends FieldSpecs>(id: string, schema: Schema<S>, options: UseDocOptions = {}): OpenDoc<S> {
  const client = useClient()
  const [, renderAgain] = useState({})
  const handle = client && handleOf(client, id, schema, options)
  const doc = handle?.doc ?? inertDoc(schema)
  useEffect(() => {
    if (handle === undefined) return
    const release = handle.hold()
    // The handle was closed while this component was hidden, so render again to reopen it.
    if (handle.isClosed) renderAgain({})
    return release
  }, [handle])
  const onReady = useCallback(
    (listener: () => void) => {
      // No need to unsubscribe: calling the listener after the component has unmounted is harmless.
      doc.ready.then(listener, listener)
      return nothing
    },
    [doc],
  )
  const read = (): boolean => doc.isReady
  const isReady = useSyncExternalStore(onReady, read, read)
  if (options.suspense && !isReady && handle) throw handle.error ?? doc.ready
  return doc
}
