import type { Doc } from '@joinery/core'
import { partsAt } from '@joinery/core/internal'

/** Returns the blocks from which `Doc.load` can copy a document, even one without changes. */
export function partsOf(doc: Doc): readonly Uint8Array[] {
  const parts = partsAt(doc, doc.version())
  return parts.length > 0 ? parts : [doc.snapshot()]
}
