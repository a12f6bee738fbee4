import type { Doc } from '@joinery/core'
import { partsAt } from '@joinery/core/internal'

/** What `Doc.load` needs to make a copy, also of a document without changes. */
export function partsOf(doc: Doc): readonly Uint8Array[] {
  const parts = partsAt(doc, doc.version())
  return parts.length > 0 ? parts : [doc.snapshot()]
}
