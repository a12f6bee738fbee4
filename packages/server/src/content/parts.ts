import type { Doc } from '@joinery/core'
import { partsAt } from '@joinery/core/internal'

/** Returns a document's encoded parts, for copying with `Doc.load`. Works even if the document has no changes. */
export function partsOf(doc: Doc): readonly Uint8Array[] {
  const parts = partsAt(doc, doc.version())
  return parts.length > 0 ? parts : [doc.snapshot()]
}
