/** Keeps the edits of this device that a purge had not seen: see `core/src/document/repair.ts`. */
import type { FieldSpecs, JsonValue } from '@joinery/core'
import { type BareDoc, repair } from '@joinery/core/internal'
import type { StashedEdit } from './records.ts'

/**
 * Makes a due repair, and returns the edits that stay without effect, for `doc.refused`.
 * @param isSettled whether nothing is pending. A correction of a counter waits for that, because it removes one of two
 * restored amounts, and discarding a pending undo could remove the other.
 */
export function makeRepair<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, isSettled: boolean): StashedEdit[] {
  return repair(doc, isSettled).voided.map(({ dot, timeMicros, path, value }) => ({
    id: `${dot.actor}:${dot.counter}:${path.join('/')}`,
    code: 'purged',
    message: 'somebody has permanently deleted the edited content',
    madeAtMs: Math.floor(timeMicros / 1000),
    patches: [{ type: 'set', path, value }],
    change: '',
  }))
}
