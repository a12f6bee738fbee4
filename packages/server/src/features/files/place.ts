/**
 * The location of a store's files, if they are not next to the store. The server records it in the store so that
 * backups find the files automatically. A copy of the store has its own files and does not inherit this value.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'

const PLACE = `${ownValuePrefix}files`

/** Recorded instead of an address when the application supplies its own `FileStore`. */
export const UNKNOWN_FILES_PLACE = 'unknown'

/** Returns the file store's address or `UNKNOWN_FILES_PLACE`; undefined if the files are next to the store. */
export function filesPlace(store: Pick<Store, 'value'>): Promise<string | undefined> {
  return store.value(PLACE)
}

/** Records the file store's address, which must not contain a password. */
export async function setFilesPlace(
  store: Pick<Store, 'value' | 'setValue'>,
  place: string | undefined,
): Promise<void> {
  const isKnown = await unlessDamaged(filesPlace(store).then((known) => known === place))
  if (!isKnown) await store.setValue(PLACE, place)
}
