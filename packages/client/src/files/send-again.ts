/**
 * A server that was restored from a backup is another store, and may lack files that were added since. The devices that added them have them as long as they are
 * kept there, and send them again.
 */
import { readRefusal } from './missing-document.ts'
import { type FileStorage, type KeptFile, nameOfKey } from './storage.ts'
import type { Transfer } from './transfer.ts'

const CHECK_MS = 86_400_000

/** Puts files that another store had back into the queue. Answers what is kept then. @param storeId of the server, if it is known. */
export async function sendAgain(
  storage: FileStorage,
  kept: readonly KeptFile[],
  storeId: string | undefined,
): Promise<readonly KeptFile[]> {
  const all: KeptFile[] = []
  for (const file of kept) {
    const isElsewhere = file.storeId !== undefined && storeId !== undefined && file.storeId !== storeId
    const mayBeLost = isElsewhere && file.upload === undefined
    const next = mayBeLost ? { ...file, upload: { addedMs: file.usedMs, isAgain: true } } : file
    if (mayBeLost) await storage.put(next)
    all.push(next)
  }
  return all
}

/**
 * The server may have removed a file as unused before an undo or a late edit referred to it again. Asks about a file
 * that was just read, at most once a day, and puts it back into the queue if it is gone. Returns whether it did.
 */
export async function sendAgainIfGone(storage: FileStorage, transfer: Transfer, file: KeptFile): Promise<boolean> {
  const { storeId, incarnation, usedMs, checkedMs = 0 } = file
  // Without the incarnation, the file of a deleted document could go into a new one with its id.
  if (storeId === undefined || incarnation === undefined || usedMs - checkedMs < CHECK_MS) return false
  const isGone = (await readRefusal(transfer, file))?.problem?.code === 'FILE_UNKNOWN'
  const latest = (await storage.list()).find((each) => nameOfKey(each) === nameOfKey(file))
  if (latest === undefined || latest.upload !== undefined) return false
  await storage.put({ ...latest, checkedMs: usedMs, ...(isGone && { upload: { addedMs: usedMs, isAgain: true } }) })
  return isGone
}
