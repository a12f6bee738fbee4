/** A read-only stand-in for a document, with the content that a server has preloaded. */
import type { FieldSpecs, Schema, TypeTable } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { BareDoc, resumeDoc } from '@joinery/core/internal'
import { inertDoc } from '../binding/inert.ts'
import { drawActor } from '../common/host.ts'
import type { DocStatus, OpenDoc } from '../document/types.ts'

/** Like the placeholder of `useDoc`, it is never ready, and its status is constant. */
export function previewOf<S extends FieldSpecs>(
  snapshot: string,
  schema: Schema<S>,
  types: TypeTable | undefined,
): OpenDoc<S> {
  const actor = drawActor('preview', () => 0)
  const doc = new BareDoc<S>({ schema, actor, incarnation: '', keepUnknownTypes: true, ...(types && { types }) })
  resumeDoc(doc, fromBase64(snapshot))
  const inert = inertDoc(schema)
  const status: DocStatus = { ...inert.status, connection: 'connecting', known: true }
  return { ...inert, root: doc.root, toJSON: () => doc.toJSON(), status }
}

const shown = new WeakSet<object>()

/**
 * Whether an open document should replace its preview. While it connects, its stored copy may be empty or older. Once
 * true, this stays true, so that a reconnect does not bring the preview back.
 */
export function replacesPreview(doc: Pick<OpenDoc, 'isReady' | 'status'>): boolean {
  const { connection, known } = doc.status
  const isBest = connection === 'live' || (connection === 'offline' && known)
  if (connection === 'refused' || (doc.isReady && isBest)) shown.add(doc)
  return shown.has(doc)
}
