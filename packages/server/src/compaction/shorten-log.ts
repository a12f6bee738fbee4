/** After a compaction, frees the changes that the document in memory no longer needs. */
import type { Doc } from '@joinery/core'
import { trimLog } from '@joinery/core/internal'
import type { StoredSnapshot } from '@joinery/sync'
import { compactionThreadBytesMin } from '../documents/limits.ts'
import { EMPTY_BYTES, type ExistingDocument } from '../documents/loaded-document.ts'
import { readSnapshotChain } from '../documents/snapshot-attributes.ts'

export function shortenLog(loaded: ExistingDocument, snapshot: StoredSnapshot): ExistingDocument {
  const { head, doc, arrivals } = loaded
  const keptBytes = adopt(doc, snapshot)
  const bytes = EMPTY_BYTES + snapshot.bytes.length + (keptBytes ?? 0)
  // The rest takes time in proportion to the document, so it waits until the changes are as large as that.
  if (loaded.bytes < 2 * bytes) return loaded
  if (keptBytes === undefined) doc.compact()
  return { head, doc, arrivals: arrivals.pruned(doc.tags(), snapshot.version), bytes }
}

/** A large document continues from the stored snapshot, because encoding its own would block the event loop. */
function adopt(doc: Doc, { bytes, attributes }: StoredSnapshot): number | undefined {
  const chain = bytes.length < compactionThreadBytesMin ? undefined : readSnapshotChain(attributes)
  return chain && trimLog(doc, bytes, chain)
}
