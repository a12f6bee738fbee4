/** Detects whether this server has edited a document in memory. Such edits are not in the store until committed. */
import type { Doc } from '@joinery/core'

const applied = new WeakMap<Doc, number>()

/** Applies a change that this server made with an actor other than the document's own. */
export function applyOwnChange(doc: Doc, change: Uint8Array): void {
  applied.set(doc, (applied.get(doc) ?? 0) + 1)
  doc.apply(change)
}

/** Returns a token that changes whenever this server edits the document. */
export function revisionOf(doc: Doc | undefined): string | undefined {
  return doc && `${doc.checkOf(doc.actor.id)} ${applied.get(doc)}`
}
