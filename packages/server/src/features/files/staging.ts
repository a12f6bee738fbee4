/**
 * Staging folders hold uploaded pieces until their hash is verified. They keep an upload from overwriting the pieces of
 * a retained file, or any pieces in a file store that this store does not own. Verified pieces are copied to the file's
 * folder. The garbage collector and earlier releases treat a staging folder as an incomplete file.
 */
import { createHash } from 'node:crypto'
import type { DocumentKey, Store } from '@joinery/sync'
import type { Renew } from './file-locks.ts'
import { folderOfFile, nameOfPiece, type Piece } from './pieces.ts'
import type { RemovalContext } from './removal.ts'

/** Returns a file's staging folder, which differs per store and changes with each deletion of the document. */
export async function stagingFolder(store: Store, key: DocumentKey, hash: string): Promise<string> {
  const name = JSON.stringify([store.identity.storeId, (await store.tombstone(key))?.version, hash])
  // Avoid SHA-256 here, or someone could upload a file whose hash collides with the staging folder's name.
  return folderOfFile(key, createHash('sha512').update(name).digest('hex').slice(0, 64))
}

/** Copies pieces to another folder. Returns false if a piece is missing. */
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
