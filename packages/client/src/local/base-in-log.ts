import type { FieldSpecs } from '@joinery/core'
import { historyParts, isSnapshot, unbundled, wholeParts } from '@joinery/core/internal'
import { updatesSince } from './carry.ts'
import type { LocalCopy } from './local-copy.ts'
import { localChange, nameOf } from './pending-changes.ts'
import { baseOf, storedVersion } from './replica-state.ts'

/** Like `baseOf`, but also searches a log that has the pending changes apart from its snapshots. */
export function baseIn<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  log: readonly Uint8Array[] = historyParts(copy.state.doc),
): readonly Uint8Array[] | undefined {
  const { state } = copy
  const base = baseOf(state)
  if (base) return base
  const load = (parts: readonly Uint8Array[]) => copy.load(parts, copy.drawActor(), state.doc.incarnation)
  const pending = new Set(state.pending.map(nameOf))
  const isSaved = (bytes: Uint8Array): boolean =>
    isSnapshot(bytes) || !pending.has(nameOf(localChange(bytes, 0, 'made')))
  const parts = [...log, ...(updatesSince(state, load(log).version()) ?? [])]
  const doc = load(parts.flatMap(unbundled).filter(isSaved))
  const stored = storedVersion(state)
  const isExact = [...state.doc.version().entries()].every(([id]) => doc.known(id) === stored.get(id))
  return isExact ? wholeParts(doc) : undefined
}
