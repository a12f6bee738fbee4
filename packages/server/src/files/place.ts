/**
 * Where the files of a store are kept, if not beside it. The server writes it into the store, so that a backup finds them without being told. A copy of
 * the store has files of its own, and not this value.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../damage/watched-store.ts'

const PLACE = `${ownValuePrefix}files`

/** In place of an address: a program has passed a `FileStore` of its own. */
export const UNKNOWN_FILES_PLACE = 'unknown'

/** The address, or `UNKNOWN_FILES_PLACE`; undefined for the place beside the store. */
export function filesPlace(store: Pick<Store, 'value'>): Promise<string | undefined> {
  return store.value(PLACE)
}

/** @param place an address without passwords. */
export async function setFilesPlace(
  store: Pick<Store, 'value' | 'setValue'>,
  place: string | undefined,
): Promise<void> {
  const isKnown = await unlessDamaged(filesPlace(store).then((known) => known === place))
  if (!isKnown) await store.setValue(PLACE, place)
}
