/**
 * A server may lack a file that it once had: it is another store after a restore, or it has removed the file as unused.
 * The device that added the file puts it back into the queue, if it knows the incarnation that the file belongs to.
 */
import type { FileLedger } from './ledger.ts'
import { readRefusal } from './missing-document.ts'
import type { KeptFile } from './storage.ts'
import type { Transfer } from './transfer.ts'

const CHECK_MS = 86_400_000

const canBeSentAgain = ({ upload, storeId, incarnation }: KeptFile): boolean =>
  upload === undefined && storeId !== undefined && incarnation !== undefined

const queued = (file: KeptFile): KeptFile => ({ ...file, upload: { addedMs: file.usedMs, isAgain: true } })

/** Queues the files that another store had. @param storeId of the server, if it is known. */
export async function sendAgain(
  ledger: FileLedger,
  files: readonly KeptFile[],
  storeId: string | undefined,
): Promise<void> {
  const mayBeLost = (file: KeptFile): boolean =>
    storeId !== undefined && canBeSentAgain(file) && file.storeId !== storeId
  for (const file of files.filter(mayBeLost))
    await ledger.update(file, (kept) => (mayBeLost(kept) ? queued(kept) : undefined))
}

/** Asks about a file that was just read, at most once a day, and queues it if it is gone. Returns whether it was. */
export async function sendAgainIfGone(ledger: FileLedger, transfer: Transfer, file: KeptFile): Promise<boolean> {
  const { usedMs, checkedMs = 0 } = file
  if (!canBeSentAgain(file) || usedMs - checkedMs < CHECK_MS) return false
  const isGone = (await readRefusal(transfer, file))?.problem?.code === 'FILE_UNKNOWN'
  await ledger.update(file, (kept) => ({
    ...(isGone && canBeSentAgain(kept) ? queued(kept) : kept),
    checkedMs: usedMs,
  }))
  return isGone
}
