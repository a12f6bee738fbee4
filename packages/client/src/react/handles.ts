/**
 * Handles that components hold. A component may render and never appear, or go and come back at once (StrictMode, Suspense,
 * Activity), so a handle is opened while rendering, counted by effects, and closed shortly after no component holds it and its edits are durable,
 * or sent where there is no storage.
 */
import type { FieldSpecs, Schema, Seed } from '@joinery/core'
import type { Client } from '../client-types.ts'
import type { OpenDoc, OpenOptions } from '../document-types.ts'

export interface Handle<S extends FieldSpecs> {
  readonly doc: OpenDoc<S>
  readonly schema: Schema<S>
  readonly seed: Seed | undefined
  readonly migrations: OpenOptions['migrations']
  readonly isClosed: boolean
  /** The error that kept it from loading. */
  readonly error: unknown
  /** Holds it. Answers a function that releases it. */
  hold(): () => void
}

/** How long a handle stays open that no component holds. */
const LINGER_MS = 1000

const handles = new WeakMap<Client, Map<string, unknown>>()

/** The handle of a document, opened now if it is not open. Throws what `client.open` throws. */
export function handleOf<S extends FieldSpecs>(
  client: Client,
  id: string,
  schema: Schema<S>,
  options: OpenOptions,
): Handle<S> {
  const open = handles.get(client) ?? new Map<string, unknown>()
  handles.set(client, open)
  const known = open.get(id) as Handle<S> | undefined
  const { seed = known?.seed, migrations = known?.migrations } = options
  const isKnown = known?.schema === schema && seed?.actor === known.seed?.actor && !migrations === !known.migrations
  if (isKnown) return known
  const doc = client.open(id, schema, options)
  const mayClose = (): boolean => {
    const { durable, pending } = doc.status
    return durable === 0 && (pending === 0 || client.status.storage.durable)
  }
  const handle = newHandle({ doc, schema, seed, migrations }, mayClose, () => open.delete(id))
  open.set(id, handle)
  return handle
}

function newHandle<S extends FieldSpecs>(
  opened: Pick<Handle<S>, 'doc' | 'schema' | 'seed' | 'migrations'>,
  mayClose: () => boolean,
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
      // Closed now, it would lose its edits, or could not be opened again before there is room for them.
      if (!mayClose()) return endWhenKept()
      handle.isClosed = true
      onClose()
      doc.close().catch(() => {
        // The client's status has the failure.
      })
    }, LINGER_MS)
  }
  const endWhenKept = (): void => {
    const unlisten = doc.onStatus(() => {
      unlisten()
      endSoon()
    })
  }
  function hold(): () => void {
    holders += 1
    return () => {
      holders -= 1
      endSoon()
    }
  }
  // A component that waits for it to be ready does not hold it yet.
  doc.ready
    .catch((error: unknown) => {
      handle.error = error
    })
    .finally(endSoon)
  return handle
}
