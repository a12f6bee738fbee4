import { NodeError } from '@joinery/node'
import { ReplicationError } from '@joinery/sync/replication'

/** Reads from a document, or returns a fallback if this node does not have the document. */
export async function readOr<T>(read: Promise<T>, fallback: () => T): Promise<T> {
  try {
    return await read
  } catch (error) {
    const isMissing = error instanceof NodeError && error.code === 'NODE_DOCUMENT_MISSING'
    if (!isMissing && !isBeingRepaired(error)) throw error
    return fallback()
  }
}

/** Returns whether the error means temporary overload, so that a retry may succeed. */
export function isBusy(error: unknown): boolean {
  return error instanceof ReplicationError && (error.code === 'REPLICATION_BUSY' || error.code === 'REPLICATION_FULL')
}

/**
 * Returns whether the error means that the stored document is damaged. The node then fetches it from its peers, reports
 * the changes as they arrive, and rejects writes to the document in the meantime.
 */
export function isBeingRepaired(error: unknown): boolean {
  return error instanceof ReplicationError && error.code === 'REPLICATION_DAMAGED'
}
