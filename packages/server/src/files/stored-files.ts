/** The files in a place, complete or not, one after the other. Anything that a server did not name is passed over. */
import type { FileStore, StoredPiece } from '@joinery/sync'
import { isMark } from './marks.ts'
import { beginningOf, type Piece, pieceNamed } from './pieces.ts'
import { RECORD } from './record.ts'

/** When a server last looked for unused files. */
export const SEARCHED = 'searched'

export interface StoredFile {
  readonly folder: string
  readonly hash: string
  /** Only complete files have one. */
  readonly record: StoredPiece | undefined
  readonly pieces: readonly StoredPiece[]
}

/** The digests of tenant and document, the hash of the content, and the name of the record or of a piece. */
const OWN_NAME = /^([0-9a-f]{32}\/[0-9a-f]{32}\/([0-9a-f]{64})\/)(?:record|\d{15}-\d{1,15})$/

/**
 * @param within the folder of a tenant, a document or a file; empty for all.
 * @param onForeign receives the names of everything else in the place.
 */
export async function* storedFiles(
  store: FileStore,
  within: string,
  onForeign?: (name: string) => void,
): AsyncIterable<StoredFile> {
  let file: { folder: string; hash: string; record: StoredPiece | undefined; pieces: StoredPiece[] } | undefined
  for await (const piece of store.list(within)) {
    const [, folder, hash = ''] = OWN_NAME.exec(piece.name) ?? []
    if (folder === undefined) {
      if (piece.name !== SEARCHED && !isMark(piece.name)) onForeign?.(piece.name)
      continue
    }
    if (file?.folder !== folder) {
      if (file !== undefined) yield file
      file = { folder, hash, record: undefined, pieces: [] }
    }
    if (piece.name === folder + RECORD) file.record = piece
    else file.pieces.push(piece)
  }
  if (file !== undefined) yield file
}

export async function storedFile(store: FileStore, folder: string): Promise<StoredFile | undefined> {
  for await (const file of storedFiles(store, folder)) return file
  return undefined
}

/** The pieces that form the beginning of a file of this size. */
export function arrived(listed: StoredFile | undefined, size: number): readonly Piece[] {
  const pieces = listed?.pieces.flatMap(({ name }) => pieceNamed(name.slice(listed.folder.length)) ?? []) ?? []
  return beginningOf(pieces.filter(({ start, length }) => start + length <= size))
}

/** The stored pieces that end after a position. */
export function beyond(listed: StoredFile | undefined, position: number): StoredFile['pieces'] {
  if (listed === undefined) return []
  return listed.pieces.filter(({ name }) => {
    const piece = pieceNamed(name.slice(listed.folder.length))
    return piece !== undefined && piece.start + piece.length > position
  })
}
