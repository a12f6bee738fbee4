/**
 * Reference-counted document handles. A component may render without mounting, or remount immediately (StrictMode,
 * Suspense, Activity). A handle is therefore opened during render and counted by effects. It closes shortly after its
 * last release, once its edits are stored locally or, without a storage, sent.
 */

import type { FieldSpecs, Schema, Seed } from '@joinery/core'
import type { Client } from '../client/types.ts'
import type { OpenDoc, OpenOptions } from '../document/types.ts'
import { closeOutdated } from './hot-reload.ts'

/** Bundlers replace `process.env.NODE_ENV`, and drop the code for development. */
declare const process: { readonly env: { readonly NODE_ENV?: string } }

export interface Handle<S extends FieldSpecs> {
  readonly doc: OpenDoc<S>
  readonly schema: Schema<S>
  readonly seed: Seed | undefined
  readonly isClosed: boolean
  /** The error, if the document failed to load. */
  readonly error: unknown
  /** Retains the handle. Returns a function that releases it. */
  hold(): () => void
}

/** How long a handle stays open after its last release. */
const LINGER_MS = 1000

const handles = new WeakMap<Client, Map<string, unknown>>()

/** Returns a document's handle, opening it if necessary. Throws the same errors as `client.open`. */
export function handleOf<S extends FieldSpecs>(
  client: Client,
  id: string,
  schema: Schema<S>,
  options: OpenOptions,
): Handle<S> {
  const open = handles.get(client) ?? new Map<string, unknown>()
  handles.set(client, open)
  const known = open.get(id) as Handle<S> | undefined
  const { seed = known?.seed } = options
  if (known?.schema === schema && seed?.actor === known.seed?.actor) return known
  let doc: OpenDoc<S>
  try {
    doc = client.open(id, schema, options)
  } catch (error) {
    if (!known) throw error
    if (process.env.NODE_ENV !== 'production') {
      closeOutdated(client, id)
      open.delete(id)
      return handleOf(client, id, schema, options)
    }
    throw error
  }
  const handle = newHandle(client, { doc, schema, seed }, () => {
    if (open.get(id) === handle) open.delete(id)
  })
  open.set(id, handle)
  return handle
}

function newHandle<S extends FieldSpecs>(
  client: Client,
  opened: Pick<Handle<S>, 'doc' | 'schema' | 'seed'>,
  onClose: () => void,
): Handle<S> {
  const { doc } = opened
  let holders = 0
  let ending: ReturnType<typeof setTimeout> | undefined
  const handle = { ...opened, isClosed: false, error: undefined as unknown, hold }
  const endSoon = (): void => {
    clearTimeout(ending)
    ending = setTimeout(() => {
      if (holders > 0 || handle.isClosed) return
      const { durable, pending } = doc.status
      // Postpone closing if it would lose edits, or would block reopening until the storage has space for them.
      if (durable > 0 || (pending > 0 && !client.status.storage.durable)) {
        const unlisten = doc.onStatus(() => {
          unlisten()
          endSoon()
        })
        return
      }
      handle.isClosed = true
      onClose()
      doc.close().catch(() => {
        // Ignore close errors: `client.status` reports them.
      })
    }, LINGER_MS)
  }
  function hold(): () => void {
    holders += 1
    return () => {
      holders -= 1
      endSoon()
    }
  }
  // Start the timer only after loading, since a suspended component does not hold the handle yet.
  doc.ready
    .catch((error: unknown) => {
      handle.error = error
    })
    .finally(endSoon)
  return handle
}
