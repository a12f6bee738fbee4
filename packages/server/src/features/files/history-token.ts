/**
 * Detects two copies of a store with the same id, as created by a physical database copy or a VM snapshot. The store
 * and its file store hold the same random token, which servers rotate regularly and before removing files. A copy that
 * finds an unknown token marks the file store as forked, which stops file removal in both copies.
 */
import { randomUUID } from 'node:crypto'
import { type FileStore, ownValuePrefix, type Store } from '@joinery/sync'
import type { FileLocks } from './file-locks.ts'
import { MARKS, readToken, writeMark, writeToken } from './marks.ts'
import { ownedSinceMs } from './ownership.ts'

/** Holds the previous and the current token, in case of a crash between writing the store and the file store. */
const TOKENS = `${ownValuePrefix}files-tokens`

interface Parts {
  readonly files: FileStore
  readonly store: Store
  readonly locks: FileLocks
}

/** Rotates the token if this document store owns the file store. A newly claimed file store has no token yet. */
export function advanceToken({ files, store, locks }: Parts): Promise<void> {
  const { storeId } = store.identity
  return locks.run(MARKS, async (renew) => {
    if ((await ownedSinceMs(files, storeId)) === undefined) return
    const found = await readToken(files, storeId)
    const known = (await store.value(TOKENS))?.split(' ') ?? []
    await renew()
    if (found !== undefined && !known.includes(found)) return await writeMark(files, storeId, 'fork')
    const next = randomUUID()
    await store.setValue(TOKENS, found === undefined ? next : `${found} ${next}`)
    await writeToken(files, storeId, next)
  })
}
