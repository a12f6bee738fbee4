/**
 * Decides whether to keep or remove a stored file. A document refers to a file if its state contains the hash anywhere.
 * An unreferenced file is retained for a while, for undo and for devices that were offline.
 */
import type { DocumentHead } from '@joinery/sync'
import { boundTo, type DocumentState, keepingBindings } from './bindings.ts'
import { hasEnded, precedesDeletion } from './deletions.ts'
import { nameOfPiece } from './pieces.ts'
import { type FileRecord, piecesOf } from './record.ts'
import type { RemovalReason } from './removal.ts'
import type { StoredFile } from './stored-files.ts'

/** The document that a file was added to. */
export interface Referrer extends DocumentState {
  readonly head: DocumentHead | undefined
  /** The text to search for file hashes. See `referringText`. */
  readonly text: string
}

export interface Times {
  readonly nowMs: number
  readonly filesKeptMs: number
  /** How long the files of a deleted document are retained. */
  readonly heldMs: number
  /** The earliest start of a retention period. Before this time, the store was offline or did not own its files. */
  readonly countsSinceMs: number
}

export type Verdict =
  | { readonly action: 'keep' }
  /** The document existed but is missing from the store, without a tombstone. A device may still restore it. */
  | { readonly action: 'keep'; readonly isOrphan: true }
  | { readonly action: 'update'; readonly record: FileRecord }
  | { readonly action: 'remove'; readonly reason: RemovalReason; readonly listed: StoredFile }

/** Unneeded pieces in the folder of a complete file are removed after this time. */
const LEFTOVER_MS = 86_400_000

export function judgeIncomplete(file: StoredFile, times: Times): Verdict {
  return isExpired(file, 0, times) ? { action: 'remove', reason: 'abandoned', listed: file } : { action: 'keep' }
}

/**
 * Decides whether to keep, update or remove a complete file. `wasUsed`: the document has referred to the file since it
 * was found unused. `isListed`: the store knows that the file was uploaded after the document's last deletion.
 */
export function judgeComplete(
  file: StoredFile,
  record: FileRecord,
  referrer: Referrer & { readonly wasUsed: boolean; readonly isListed: boolean },
  times: Times,
): Verdict {
  const { head, text, wasUsed } = referrer
  const { unusedSinceMs, unusedVersion, deletedMs, ...rest } = record
  if (head === undefined && record.incarnation !== undefined) return { action: 'keep', isOrphan: true }
  const rebound = (from: FileRecord) => keepingBindings({ ...from, ...boundTo(referrer, times.nowMs) }, from)
  // Rebind the file if an older record has overwritten the record of its latest upload.
  if (referrer.isListed && precedesDeletion(record, referrer)) return { action: 'update', record: rebound(rest) }
  if (deletedMs !== undefined) {
    // Clear `deletedMs` if the deletion happened only in a copy of this store, or was undone by a restore.
    if (!hasEnded(record, referrer)) return { action: 'update', record: rest }
    const isOver = times.heldMs === 0 || times.nowMs - lastMs(file, deletedMs, times) > times.heldMs
    return isOver ? { action: 'remove', reason: 'deleted', listed: file } : { action: 'keep' }
  }
  if (text.includes(file.hash) && !hasEnded(record, referrer)) {
    const isBound = record.version !== undefined && record.incarnation === head?.incarnation
    if (isBound && unusedSinceMs === undefined) return judgeLeftovers(file, record, times)
    return { action: 'update', record: rebound(rest) }
  }
  if (precedesDeletion(record, referrer)) {
    if (times.heldMs === 0) return { action: 'remove', reason: 'deleted', listed: file }
    return { action: 'update', record: { ...rest, deletedMs: times.nowMs } }
  }
  const version = head?.version ?? 0
  const isUnbound = record.incarnation === undefined && head?.deleted === false
  // The retention period starts at a sweep, not at the upload. A reference may predate the upload, and the change that
  // removes it does not contain the hash, so the log cannot show when the file was last used.
  const isCounting = unusedSinceMs !== undefined && unusedVersion !== undefined
  // Also restart the retention period after a rollback, because `unusedVersion` then refers to lost history.
  if (!isCounting || wasUsed || unusedSinceMs < times.countsSinceMs || unusedVersion > version) {
    const unused = { ...rest, unusedSinceMs: times.nowMs, unusedVersion: version }
    return { action: 'update', record: isUnbound ? rebound(unused) : unused }
  }
  if (isExpired(file, unusedSinceMs, times)) return { action: 'remove', reason: 'unused', listed: file }
  if (isUnbound) return { action: 'update', record: rebound(record) }
  return judgeLeftovers(file, record, times)
}

/** Whether nothing has used or written the file for `filesKeptMs`. */
function isExpired(file: StoredFile, usedMs: number, times: Times): boolean {
  return times.nowMs - lastMs(file, usedMs, times) > times.filesKeptMs
}

/** Returns the start of a file's retention period. Includes mtimes, because a copied record keeps its old dates. */
function lastMs({ record, pieces }: StoredFile, recordedMs: number, { countsSinceMs }: Times): number {
  const first = Math.max(recordedMs, countsSinceMs, record?.writtenMs ?? 0)
  return pieces.reduce((last, { writtenMs }) => Math.max(last, writtenMs), first)
}

function judgeLeftovers(file: StoredFile, record: FileRecord, { nowMs }: Times): Verdict {
  const needed = new Set(piecesOf(record).map((piece) => file.folder + nameOfPiece(piece)))
  const left = file.pieces.filter(({ name, writtenMs }) => !needed.has(name) && nowMs - writtenMs > LEFTOVER_MS)
  // If a piece that the record lists is missing, the record may be wrong, so keep the unlisted pieces too.
  const isWhole = file.pieces.filter(({ name }) => needed.has(name)).length === needed.size
  if (left.length === 0 || !isWhole) return { action: 'keep' }
  return { action: 'remove', reason: 'leftover', listed: { ...file, record: undefined, pieces: left } }
}
