/** Copies the readable data of a damaged embedded store into a new store, leaving the original untouched. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DamagedStoreError, type Store } from '@joinery/sync'

export interface DamagedCopy {
  /** The temporary copy, which is deleted when closed. */
  readonly store: Store
  /** Whether every copied record is known to be current, meaning that no lost write replaced or deleted it. */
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
  return new DamagedStoreError('STORE_FORMAT', 'the store is damaged: no data is readable', { cause })
}
