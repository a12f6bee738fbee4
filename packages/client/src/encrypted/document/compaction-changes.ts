/** Recognizes the changes of a carrier that only compact it, and so are nobody's edits. */

import { CoreError, type Patch } from '@joinery/core'
import { diffOf } from '@joinery/core/internal'
import { type Contents, storedVersion } from '../../local/replica-state.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import { type Carrier, type CarrierFields, ENVELOPES, envelopeAt, FILES, idOf, REVISION } from '../content/carrier.ts'
import { readHeader } from '../content/envelope.ts'

export function isCompaction(carrier: Carrier, patches: readonly Patch[]): boolean {
  const addsNothing = (patch: Patch): boolean => {
    const [field, key] = patch.path
    if (field !== ENVELOPES) return field === REVISION || field === FILES
    if (!('value' in patch)) return true
    const text = envelopeAt(carrier, idOf(`${key}`)) ?? `${key}${patch.value}`
    return (readHeader(text)?.kind ?? 'changes') !== 'changes'
  }
  return patches.length > 0 && patches.every(addsNothing)
}

const verdicts = new WeakMap<Uint8Array, boolean>()

/** Whether all unsent changes are known to be compaction. False while there are provisional changes. */
export function onlyCompactionIsUnsent({ state, pending, isLive, held }: DocReplica<CarrierFields>): boolean {
  if (state?.pending.length !== pending) return false
  // Finding a change's patches replays the history, which is not worthwhile just before an acknowledgement.
  const isStuck = !isLive || held !== undefined
  return state.pending.every(({ bytes }, index) => {
    if (isStuck && !verdicts.has(bytes)) verdicts.set(bytes, isCompactionAt(state, index))
    return verdicts.get(bytes)
  })
}

function isCompactionAt({ doc, pending }: Contents<CarrierFields>, index: number): boolean {
  const before = (at: number) => storedVersion({ doc, pending: pending.slice(at) })
  try {
    return isCompaction(doc.root, diffOf(doc, before(index), before(index + 1)))
  } catch (error) {
    // The history does not go back far enough, so the change may be an edit.
    if (error instanceof CoreError) return false
    throw error
  }
}
