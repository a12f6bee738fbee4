/**
 * A server can lose a file through a restore from backup, or by removing it as unused. The device that added the file
 * then queues it again, provided that it knows which incarnation of the document the file belongs to.
 */
import type { FileLedger } from './ledger.ts'
import { readRefusal } from './missing-document.ts'
import type { KeptFile } from './storage.ts'
import type { Transfer } from './transfer.ts'

const CHECK_MS = 86_400_000

const canBeSentAgain = ({ upload, storeId, incarnation }: KeptFile): boolean =>
  upload === undefined && storeId !== undefined && incarnation !== undefined

const queued = (file: KeptFile): KeptFile => ({ ...file, upload: { addedMs: file.usedMs, isAgain: true } })

/** Requeues files that were uploaded to a store other than `storeId`, the server's current one (if known). */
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

/** Checks, at most daily, that the server still has a file. If not, requeues the file and returns true. */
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
