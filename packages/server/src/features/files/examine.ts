/** Reads the pieces of a file to compute its hash and detect its image type. */
import { createHash } from 'node:crypto'
import type { FileStore } from '@joinery/sync'
import { imageTypeOf } from './image-type.ts'
import { nameOfPiece, type Piece } from './pieces.ts'

export interface Examined {
  readonly hash: string
  readonly imageType: string | undefined
}

/** Returns a file's hash and image type, or undefined if a piece is missing or has the wrong length. */
export async function examine(
  store: FileStore,
  folder: string,
  pieces: readonly Piece[],
  beforeEach?: () => Promise<void>,
): Promise<Examined | undefined> {
  const hash = createHash('sha256')
  let imageType: string | undefined
  for (const piece of pieces) {
    await beforeEach?.()
    const bytes = await store.read(folder + nameOfPiece(piece))
    if (bytes?.length !== piece.length) return undefined
    if (piece.start === 0) imageType = imageTypeOf(bytes)
    hash.update(bytes)
  }
  return { hash: hash.digest('hex'), imageType }
}
