/** Keeps the edits of this device that a purge had not seen: see `core/src/document/repair.ts`. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { type BareDoc, repair, type VoidEdit } from '@joinery/core/internal'
import type { StashedEdit } from './records.ts'

/**
 * Makes a due repair. Also returns the edits that stay without effect, for `doc.refused`.
 * @param isSettled whether nothing is pending. A correction of a counter waits for that, because it removes one of two
 * restored amounts, and discarding a pending undo could remove the other.
 */
export function makeRepair<S extends FieldSpecs>(
  doc: BareDoc<S, JsonValue>,
  isSettled: boolean,
): { readonly change: Uint8Array | undefined; readonly voided: StashedEdit[] } {
  const { change, voided } = repair(doc, isSettled)
  return { change, voided: voided.map(describe) }
}

function describe({ dot, timeMicros, path, value }: VoidEdit): StashedEdit {
  return {
    id: `${dot.actor}:${dot.counter}:${path.join('/')}`,
    code: 'purged',
    message: 'somebody has permanently deleted the edited content',
    madeAtMs: Math.floor(timeMicros / 1000),
    patches: [{ type: 'set', path, value }],
    change: '',
  }
}
