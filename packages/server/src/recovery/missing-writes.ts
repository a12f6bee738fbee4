/** Reports acknowledged writes that were lost entirely, leaving no damaged record in the store. */
import type { Store } from '@joinery/sync'
import { missingStepsValue } from '@joinery/sync/internal'
import { unlessDamaged } from '../documents/watched-store.ts'

/** The number of missing transactions; undefined if there are none, or an operator has accepted their loss. */
export async function missingWrites(store: Store): Promise<number | undefined> {
  const { missingSteps } = store.identity
  if (missingSteps === undefined) return undefined
  const isAccepted = await unlessDamaged(store.value(missingStepsValue).then((noted) => noted === undefined))
  return isAccepted ? undefined : missingSteps
}

/** Records the number of missing writes in a copy of the store, so the copy reports the loss until it is accepted. */
export async function carryMissingWrites(source: Store, copy: Store): Promise<void> {
  await copy.setValue(missingStepsValue, (await missingWrites(source))?.toString())
}

/** Returns a backup's warning about missing writes, if any. As with damaged store files, any record may be lost. */
export async function missingWritesNote(store: Store): Promise<string | undefined> {
  return (await missingWrites(store)) === undefined ? undefined : 'the store lacked acknowledged writes'
}
