/** Describes refused edits: their patches for display, and their bytes for export. */
import { type FieldSpecs, openChange } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import type { RefusalCode } from '@joinery/sync'
import { editIdOf, isStandIn, type LocalChange } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'
import { replayOn } from './replay.ts'

export interface Reason {
  readonly code: RefusalCode
  readonly message: string
}

/**
 * @param scratch the document without the edits; they are applied to it, one by one.
 * @param reason why the first edit was refused. The other edits were made on top of it.
 */
export function describeEdits<S extends FieldSpecs>(
  scratch: BareDoc<S>,
  edits: readonly LocalChange[],
  reason: Reason,
  isListed = (edit: LocalChange): boolean => !isStandIn(edit),
): StashedEdit[] {
  const { apply } = replayOn(scratch)
  const first = edits.findIndex(isListed)
  return edits.flatMap((edit, i) => {
    // An edit whose dependencies are missing is described without patches.
    const patches = apply(edit.bytes) ?? []
    if (!isListed(edit)) return []
    const { code, message } = i === first ? reason : { code: 'behind' as const, message: 'depends on a refused edit' }
    const madeAtMs = Math.floor(openChange(edit.bytes).header.timeMicros / 1000)
    return { id: editIdOf(edit), code, message, madeAtMs, patches, change: edit.bytes.toBase64() }
  })
}
