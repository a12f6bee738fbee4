/** The only code that removes content from a file store. Every removal is logged and counted. */

import { batches } from '@joinery/core/internal'
import type { DocumentKey, FileStore } from '@joinery/sync'
import type { Logger } from 'pino'
import type { ServiceObserver } from '../../metrics/observer.ts'
import type { Renew } from './file-locks.ts'
import type { StoredFile } from './stored-files.ts'
import type { FileUsage } from './usage.ts'

/**
 * - `unused`: the file was unreferenced for `filesKeptMs`.
 * - `deleted`: its document was deleted.
 * - `abandoned`: its upload was not continued.
 * - `leftover`: the pieces are not part of the completed file.
 * - `invalid`: the pieces do not match the file's hash.
 */
export type RemovalReason = 'unused' | 'deleted' | 'abandoned' | 'leftover' | 'invalid'

export interface RemovalContext {
  readonly files: FileStore
  readonly usage: FileUsage
  readonly logger?: Pick<Logger, 'info' | 'warn'> | undefined
  readonly observer?: ServiceObserver | undefined
}

export interface Removal {
  readonly reason: RemovalReason
  /** The file's document; undefined for an incomplete file found by a sweep. */
  readonly key: DocumentKey | undefined
  /** Renews the file's lock, which must have been held since the file was listed. */
  readonly renew: Renew
}

/** The number of pieces removed between two renewals of the lock. */
const BATCH = 16

/** Removes exactly the listed record and pieces. A download in progress fails at its next piece. */
export async function removeListed(
  { files, usage, logger, observer }: RemovalContext,
  { folder, hash, record, pieces }: StoredFile,
  { reason, key, renew }: Removal,
): Promise<void> {
  const bytes = pieces.reduce((sum, piece) => sum + piece.bytes, 0)
  await renew()
  // Log first, so that a removal that fails halfway is logged too.
  logger?.info({ tenant: key?.tenant, document: key?.id, hash, folder, bytes, reason }, 'removing a file')
  observer?.fileRemoved?.(reason, bytes)
  if (record !== undefined) await files.remove([record.name])
  for (const batch of batches(pieces, BATCH)) {
    await renew()
    await files.remove(batch.map(({ name }) => name))
    for (const piece of batch) usage.removed(folder, piece.bytes)
  }
}
