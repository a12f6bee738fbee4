/**
 * An upload must not touch pieces that it has no right to replace: those of a held file, and all in a place that the
 * store does not own. It then collects its own in a staging folder, and they are copied once they have the right hash.
 * To the collector, and to earlier releases, that folder is an incomplete file.
 */
import { createHash } from 'node:crypto'
import type { DocumentKey, Store } from '@joinery/sync'
import type { Renew } from './file-locks.ts'
import { folderOfFile, nameOfPiece, type Piece } from './pieces.ts'
import type { RemovalContext } from './removal.ts'

/** Each store has its own, and another after each deletion of the document. */
export async function stagingFolder(store: Store, key: DocumentKey, hash: string): Promise<string> {
  const name = JSON.stringify([store.identity.storeId, (await store.tombstone(key))?.version, hash])
  // Not SHA-256, so that nobody can upload a file that has this name as its hash.
  return folderOfFile(key, createHash('sha512').update(name).digest('hex').slice(0, 64))
}

/** Returns false if a piece is gone. */
export async function copyPieces(
  { files, usage }: RemovalContext,
  pieces: readonly Piece[],
  { from, to, renew }: { readonly from: string; readonly to: string; readonly renew: Renew },
): Promise<boolean> {
  for (const piece of pieces) {
    const bytes = await files.read(from + nameOfPiece(piece))
    if (bytes === undefined) return false
    await renew()
    await files.write(to + nameOfPiece(piece), bytes)
    usage.added(to, bytes.length)
  }
  return true
}
