'use client'
/** A hook that shows the content which a server has rendered, until the open document is at least as recent. */
import type { FieldSpecs, Schema } from '@joinery/core'
import { useMemo, useSyncExternalStore } from 'react'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import type { PreloadedDocument } from '../preload/preload-document.ts'
import { previewOf, replacesPreview } from '../preload/preview.ts'
import { no } from './provider.ts'
import { useDoc } from './use-doc.ts'

/**
 * Like `useDoc`, but returns a read-only preview with the preloaded content on the server, during hydration, and until
 * the document is live, refused, or offline with a stored copy. The preview's `isReady` is false and its `id` is empty.
 *
 * @param preloaded from `preloadDocument`.
 */
export function usePreloadedDoc<S extends FieldSpecs>(
  { id, snapshot }: PreloadedDocument,
  schema: Schema<S>,
  options: OpenOptions = {},
): OpenDoc<S> {
  const doc = useDoc(id, schema, options)
  const isReplaced = useSyncExternalStore(doc.onStatus, () => replacesPreview(doc), no)
  const { types } = options
  const preview = useMemo(
    () => (snapshot === undefined || isReplaced ? undefined : previewOf(snapshot, schema, types)),
    [snapshot, isReplaced, schema, types],
  )
  return preview ?? doc
}
