/** Tells whether this server has changed a document in memory, which is then ahead of the store until the commit. */
import type { Doc } from '@joinery/core'

const applied = new WeakMap<Doc, number>()

/** Applies a change that this server has made under another actor than the document's. */
export function applyOwnChange(doc: Doc, change: Uint8Array): void {
  applied.set(doc, (applied.get(doc) ?? 0) + 1)
  doc.apply(change)
}

/** Changes with every change that this server makes to the document. */
export function revisionOf(doc: Doc | undefined): string | undefined {
  return doc && `${doc.checkOf(doc.actor.id)} ${applied.get(doc)}`
}
