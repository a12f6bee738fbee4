/** What is readable of a damaged embedded store is copied into a new one, so that the original stays as it is. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DamagedStoreError, type Store } from '@joinery/sync'

export interface DamagedCopy {
  /** Closing it removes the copy. */
  readonly store: Store
  /** It is proved that no lost write has replaced or deleted any of its records. */
  readonly isCurrent: boolean
}

export async function inTemporaryDirectory(open: (directory: string) => Promise<DamagedCopy>): Promise<DamagedCopy> {
  const directory = await mkdtemp(join(tmpdir(), 'joinery-damaged-'))
  const remove = () => rm(directory, { recursive: true, force: true })
  try {
    const copy = await open(directory)
    const close = copy.store.close.bind(copy.store)
    copy.store.close = () => close().finally(remove)
    return copy
  } catch (error) {
    await remove()
    throw error
  }
}

export function nothingReadable(cause?: unknown): DamagedStoreError {
  return new DamagedStoreError('STORE_FORMAT', 'the store is damaged: nothing of it is readable', { cause })
}
