/** After a compaction, frees the changes that the document in memory no longer needs. */
import type { Doc } from '@joinery/core'
import { trimLog } from '@joinery/core/internal'
import type { StoredSnapshot } from '@joinery/sync'
import { compactionThreadBytesMin } from '../documents/limits.ts'
import { EMPTY_BYTES, type ExistingDocument } from '../documents/loaded-document.ts'
import { readSnapshotChain } from '../documents/snapshot-attributes.ts'

/** Typical length of the arrival of one tag in the attributes of a snapshot, such as `[123,4567],`. */
const ARRIVAL_LENGTH = 11

export function shortenLog(loaded: ExistingDocument, snapshot: StoredSnapshot): ExistingDocument {
  const { head, doc, arrivals } = loaded
  const keptBytes = adopt(doc, snapshot)
  const bytes = EMPTY_BYTES + snapshot.bytes.length + (keptBytes ?? 0)
  // The rest takes time in proportion to the document, so it waits until the changes are as large as that.
  if (loaded.bytes < 2 * bytes) return loaded
  if (keptBytes === undefined) doc.compact()
  const isWorthPruning = keptBytes === undefined || arrivals.size > 2 * neededArrivals(loaded, snapshot)
  return { head, doc, arrivals: isWorthPruning ? arrivals.pruned(doc.tags(), snapshot.version) : arrivals, bytes }
}

/** Estimates how many runs pruning would keep, without visiting the tags of the document. */
function neededArrivals({ head }: ExistingDocument, { attributes, version }: StoredSnapshot): number {
  return attributes.length / ARRIVAL_LENGTH + head.version - version
}

/** A large document continues from the stored snapshot, because encoding its own would block the event loop. */
function adopt(doc: Doc, { bytes, attributes }: StoredSnapshot): number | undefined {
  const chain = bytes.length < compactionThreadBytesMin ? undefined : readSnapshotChain(attributes)
  return chain && trimLog(doc, bytes, chain)
}
