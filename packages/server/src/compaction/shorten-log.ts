/** After a compaction, frees the changes that the document in memory no longer needs. */
import type { Doc } from '@joinery/core'
import { trimLog } from '@joinery/core/internal'
import type { StoredSnapshot } from '@joinery/sync'
import { compactionThreadBytesMin } from '../documents/limits.ts'
import { EMPTY_BYTES, type ExistingDocument } from '../documents/loaded-document.ts'
import { readSnapshotChain } from '../documents/snapshot-attributes.ts'

/** The typical encoded length of one arrival record in a snapshot's attributes, such as `[123,4567],`. */
const ARRIVAL_LENGTH = 11

export function shortenLog(loaded: ExistingDocument, snapshot: StoredSnapshot): ExistingDocument {
  const { head, doc, arrivals } = loaded
  const keptBytes = adopt(doc, snapshot)
  const bytes = EMPTY_BYTES + snapshot.bytes.length + (keptBytes ?? 0)
  // The remaining steps are linear in the document size, so skip them until memory use has doubled.
  if (loaded.bytes < 2 * bytes) return loaded
  if (keptBytes === undefined) doc.compact()
  const isWorthPruning = keptBytes === undefined || arrivals.size > 2 * neededArrivals(loaded, snapshot)
  return { head, doc, arrivals: isWorthPruning ? arrivals.pruned(doc.tags(), snapshot.version) : arrivals, bytes }
}

/** Estimates how many `arrivals` records would survive pruning, without traversing the document. */
function neededArrivals({ head }: ExistingDocument, { attributes, version }: StoredSnapshot): number {
  return attributes.length / ARRIVAL_LENGTH + head.version - version
}

/** Reuses the stored snapshot to trim a large document's log, as encoding a new snapshot blocks the event loop. */
function adopt(doc: Doc, { bytes, attributes }: StoredSnapshot): number | undefined {
  const chain = bytes.length < compactionThreadBytesMin ? undefined : readSnapshotChain(attributes)
  return chain && trimLog(doc, bytes, chain)
}
