/** Carries changes over to another state of their document, without changing what they do. */
import {
  CoreError,
  encodeBundle,
  type FieldSpecs,
  openChange,
  readBundle,
  readChangeRecord,
  VersionVector,
} from '@joinery/core'
import { type BareDoc, isReadyFor, rewriteChange } from '@joinery/core/internal'
import { type LocalChange, localChange, nameOf } from './pending-changes.ts'
import { type Contents, storedVersion } from './replica-state.ts'
import { isOfNode } from './unsent.ts'

/** Returns false instead of throwing if the engine rejects a change, for example as belonging to another history. */
export function isAccepted(apply: () => unknown): boolean {
  try {
    return apply() !== false
  } catch (error) {
    if (error instanceof CoreError) return false
    throw error
  }
}

/** Returns what a state has received from the server beyond `version`, or undefined if its history is too short. */
export function updatesSince<S extends FieldSpecs>(
  state: Contents<S>,
  version: VersionVector,
): Uint8Array[] | undefined {
  const stored = [...storedVersion(state).entries()]
  if (stored.every(([actor, last]) => version.get(actor) >= last)) return []
  const own = new Set(state.pending.map(nameOf))
  const bundle = state.doc.changesSince(version)
  return bundle && [encodeBundle(readBundle(bundle).filter((bytes) => !own.has(nameOf(localChange(bytes, 0, 'made')))))]
}

interface Carried {
  /** The updates and edits to append to the log. */
  readonly updates: readonly Uint8Array[]
  readonly kept: readonly LocalChange[]
  /** This node's edits that depend on something that the document lacks. */
  readonly failed: readonly LocalChange[]
}

/**
 * Applies updates and edits to a scratch copy of the stored document. Another tab may have rewritten the predecessors
 * of an edit, for another incarnation or a corrected clock, so each edit is linked to its predecessor again.
 * @param editsFor returns the edits for the document once it has the updates.
 */
export function carry<S extends FieldSpecs>(
  doc: BareDoc<S>,
  node: string,
  offered: readonly Uint8Array[],
  editsFor: (doc: BareDoc<S>) => readonly LocalChange[],
): Carried {
  const stored = new VersionVector(doc.version().entries())
  const updates = offered.filter((update) => isAccepted(() => doc.apply(update)))
  const kept = new Map<string, LocalChange>()
  const fails = (edit: LocalChange): boolean => {
    const { actor, first, last } = edit
    if (stored.get(actor) >= last || kept.has(nameOf(edit))) return false
    const change = openChange(edit.bytes)
    // An update has brought the edit, which its tab had rewritten for this incarnation.
    if (doc.known(actor) >= last && change.header.incarnation !== doc.incarnation) return false
    const isNext = doc.known(actor) < first && isOfNode(actor, node) && !change.header.signature
    const bytes = isNext ? rewriteChange(change, { incarnation: doc.incarnation }, doc.checkOf(actor)) : edit.bytes
    if (!isAccepted(() => isReadyFor(doc, readChangeRecord(bytes)) && doc.apply(bytes))) return true
    kept.set(nameOf(edit), localChange(bytes, edit.order, 'made'))
    return false
  }
  let failed = editsFor(doc)
  for (let count = Infinity; failed.length < count; failed = failed.filter(fails)) count = failed.length
  return {
    // Updates that all wait for their dependencies do not make a document.
    updates: doc.version().size > 0 ? updates : [],
    kept: [...kept.values()],
    failed: failed.filter(({ actor }) => isOfNode(actor, node)),
  }
}
