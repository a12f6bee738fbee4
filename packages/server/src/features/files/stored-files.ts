/** Iterates over the complete and incomplete files in a file store, skipping entries with unrecognized names. */
import type { FileStore, StoredPiece } from '@joinery/sync'
import { isMark } from './marks.ts'
import { beginningOf, type Piece, pieceNamed } from './pieces.ts'
import { RECORD } from './record.ts'

/** The entry that holds the time of the last sweep for unused files. */
export const SEARCHED = 'searched'

export interface StoredFile {
  readonly folder: string
  readonly hash: string
  /** Undefined until the file is complete. */
  readonly record: StoredPiece | undefined
  readonly pieces: readonly StoredPiece[]
}

/** Matches `TENANT_HASH/DOCUMENT_HASH/CONTENT_HASH/`, followed by `record` or a piece name. */
const OWN_NAME = /^([0-9a-f]{32}\/[0-9a-f]{32}\/([0-9a-f]{64})\/)(?:record|\d{15}-\d{1,15})$/

/**
 * @param within the folder of a tenant, a document or a file; empty for all files.
 * @param onForeign is called with the name of each unrecognized entry.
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

/** Returns the stored pieces that form a contiguous prefix of a file of the given size. */
export function arrived(listed: StoredFile | undefined, size: number): readonly Piece[] {
  const pieces = listed?.pieces.flatMap(({ name }) => pieceNamed(name.slice(listed.folder.length)) ?? []) ?? []
  return beginningOf(pieces.filter(({ start, length }) => start + length <= size))
}

/** Returns the stored pieces that extend past the byte offset `position`. */
export function beyond(listed: StoredFile | undefined, position: number): StoredFile['pieces'] {
  if (listed === undefined) return []
  return listed.pieces.filter(({ name }) => {
    const piece = pieceNamed(name.slice(listed.folder.length))
    return piece !== undefined && piece.start + piece.length > position
  })
}
