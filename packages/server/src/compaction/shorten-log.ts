/** Frees the changes that a document in memory no longer needs. */
import { CoreError, type Doc } from '@joinery/core'
import { dropLog, heldBlocks, trimLog } from '@joinery/core/internal'
import type { StoredSnapshot } from '@joinery/sync'
import { EMPTY_BYTES, type ExistingDocument } from '../documents/loaded-document.ts'
import { readSnapshotChain } from '../documents/snapshot-attributes.ts'
import { totalWeight, weightOf } from '../documents/weight.ts'

/** The typical encoded length of one arrival record in a snapshot's attributes, such as `[123,4567],`. */
const ARRIVAL_LENGTH = 11

/** A document with a smaller snapshot encodes its own, which frees its whole log. */
const ADOPTED_BYTES_MIN = 16_384

/** The size limit for `dropLongLog`. Encoding a larger document would block the event loop for too long. */
const DROP_BYTES_MAX = 1_048_576

/**
 * Frees the in-memory history that a newly stored snapshot covers. Cleanup that takes time linear in the document size
 * is deferred until the data has grown to twice the size needed.
 */
export function shortenLog(loaded: ExistingDocument, snapshot: StoredSnapshot): ExistingDocument {
  const { head, doc } = loaded
  const isWorthPruning = loaded.arrivals.size > 2 * neededArrivals(loaded, snapshot)
  const arrivals = isWorthPruning ? loaded.arrivals.pruned(doc.tags(), snapshot.version) : loaded.arrivals
  const keptBytes = adopt(doc, snapshot)
  const baseBytes = EMPTY_BYTES + snapshot.bytes.length
  if (keptBytes === undefined) {
    if (loaded.bytes < 2 * baseBytes) return { ...loaded, arrivals }
    doc.compact()
  }
  const weight = Math.min(loaded.weight, totalWeight(heldBlocks(doc)))
  return { head, doc, arrivals, bytes: baseBytes + (keptBytes ?? 0), weight, baseBytes }
}

/** Drops the in-memory log if it is larger than the rest of the document. The stored log is not affected. */
export function dropLongLog(loaded: ExistingDocument): ExistingDocument {
  const { doc, arrivals, bytes, baseBytes = EMPTY_BYTES } = loaded
  if (bytes < 2 * baseBytes || bytes > DROP_BYTES_MAX) return loaded
  try {
    const snapshot = dropLog(doc)
    const left = EMPTY_BYTES + snapshot.length + ARRIVAL_LENGTH * arrivals.size
    return { ...loaded, bytes: left, weight: weightOf(snapshot), baseBytes: left }
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    // Keep the log: a document with unknown types cannot be snapshotted. Compaction reports the error.
    return { ...loaded, baseBytes: bytes }
  }
}

/** Estimates how many `arrivals` records would survive pruning, without traversing the document. */
function neededArrivals({ head }: ExistingDocument, { attributes, version }: StoredSnapshot): number {
  return attributes.length / ARRIVAL_LENGTH + head.version - version
}

/** Reuses the stored snapshot to trim a large document's log, as encoding a new snapshot blocks the event loop. */
function adopt(doc: Doc, { bytes, attributes }: StoredSnapshot): number | undefined {
  const chain = bytes.length < ADOPTED_BYTES_MIN ? undefined : readSnapshotChain(attributes)
  return chain && trimLog(doc, bytes, chain)
}
