/** The epoch of a storage. A visit continues an earlier actor only within it. */
import type { RandomBytes } from '@joinery/core/system'
import { boundValue, type Store, setBoundValue } from '@joinery/sync'
import { randomName } from '../common/host.ts'
import { EPOCH_NAME } from './records.ts'
import { storeCode } from './storage-error.ts'
import type { OpenStorage } from './storage-provider.ts'

/** Returns the stored epoch, or begins one if the store may have been copied or has lost writes. */
export async function epochOf(store: Store, randomBytes: RandomBytes | undefined): Promise<string> {
  const known = store.identity.seat === undefined ? await boundValue(store, EPOCH_NAME) : undefined
  if (known !== undefined) return known
  const epoch = randomName(randomBytes)
  await setBoundValue(store, EPOCH_NAME, epoch).catch((error: unknown) => {
    // A full store is still read. An epoch that is not stored ends with its client.
    if (storeCode(error) !== 'STORE_FULL') throw error
  })
  return epoch
}

export async function isEpochCurrent({ store, epoch }: OpenStorage): Promise<boolean> {
  return !!(await store.value(EPOCH_NAME))?.includes(epoch)
}

/** Ends the epoch by a deletion, which needs no space. Returns whether that has succeeded. */
export function retireActors({ store }: OpenStorage): Promise<boolean> {
  return store.setValue(EPOCH_NAME, undefined).then(
    () => true,
    () => {
      // The caller reports its own failed write, and calls again after the next one.
      return false
    },
  )
}
