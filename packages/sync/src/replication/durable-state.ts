/**
 * An id for a document's stored state, available without loading the document. Hosts save it with data derived from the
 * document, to check after a restart whether that data is still current.
 */
import { engineParts } from './engine-parts.ts'
import { hashText } from './hash64.ts'
import type { IncarnationKey } from './messages/messages.ts'

/** Returns an id for a document's stored state, or undefined if writes are pending or that state is unknown. */
export function durableState(engine: object, key: IncarnationKey): string | undefined {
  const replica = engineParts.get(engine)?.documents.index.peek(key)
  if (replica?.digestItem === undefined || replica.isDeleted) return undefined
  const isSettled = replica.staged.length === 0 && replica.writing === undefined && replica.condition !== 'damaged'
  return isSettled ? `${key.incarnation}.${hashText(replica.sum)}` : undefined
}

/** Evicts a fraction of an engine's loaded documents. Must not be called while the engine handles an input. */
export function evictDocuments(engine: object, fraction: number): void {
  engineParts.get(engine)?.documents.residents.evict(fraction)
}
