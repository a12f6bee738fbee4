/**
 * Records missing files in an archive as notes. Notes are appended as extra pieces, because damage is only found while
 * reading. The format is unchanged: earlier releases restore a note as a harmless unused piece.
 */

import type { DocumentKey } from '@joinery/sync'
import type { ListedFile } from '../features/files/expected-files.ts'
import type { DamagedFile, FilePiece } from '../features/files/saved-files.ts'

const NOTES = 'joinery-left-out/'

export interface LostFile extends DamagedFile {
  readonly reason: 'damaged' | 'missing'
}

export function* notesOf(damaged: readonly DamagedFile[], missing: readonly DamagedFile[]): Iterable<FilePiece> {
  for (const [reason, files] of Object.entries({ damaged, missing })) {
    for (const [index, { tenant, document, hash }] of files.entries()) {
      const bytes = Buffer.from(JSON.stringify({ tenant, document, hash, reason }))
      yield { name: `${NOTES}${reason}-${index}`, bytes }
    }
  }
}

/** Decodes an archive piece written by `notesOf`. Returns undefined for any other piece. */
export function readNote({ name, bytes }: FilePiece): LostFile | undefined {
  return name.startsWith(NOTES) ? (JSON.parse(Buffer.from(bytes).toString()) as LostFile) : undefined
}

const LIST = 'joinery-file-list/'
const ENTRIES = 'joinery-file-entries/'
const FILES_PER_PIECE = 1_000

/** Lists the files skipped by `--no-files`, so that the restored store reports them missing until they are copied. */
export function listPieces(files: readonly DamagedFile[]): Iterable<FilePiece> {
  const names = files.map(({ tenant, document, hash }) => ({ tenant, document, hash }))
  return inPieces(LIST, names)
}

/** Encodes file list entries. They precede the files, so that no file is served before its entry exists. */
export function entryPieces(entries: readonly ListedFile[]): Iterable<FilePiece> {
  return inPieces(ENTRIES, entries)
}

function* inPieces(folder: string, files: readonly DamagedFile[]): Iterable<FilePiece> {
  for (let at = 0; at < files.length; at += FILES_PER_PIECE)
    yield { name: `${folder}${at}`, bytes: Buffer.from(JSON.stringify(files.slice(at, at + FILES_PER_PIECE))) }
}

/** Decodes a piece written by `entryPieces`. Returns undefined for any other piece. */
export function readEntryPiece({ name, bytes }: FilePiece): readonly ListedFile[] | undefined {
  return name.startsWith(ENTRIES) ? (JSON.parse(Buffer.from(bytes).toString()) as ListedFile[]) : undefined
}

/** Decodes a piece written by `listPieces`. Returns undefined for any other piece. */
export function readListPiece({ name, bytes }: FilePiece): readonly DamagedFile[] | undefined {
  return name.startsWith(LIST) ? (JSON.parse(Buffer.from(bytes).toString()) as DamagedFile[]) : undefined
}

/** Extracts a file's tenant, document and hash from the piece that holds its record. */
export function fileOfRecord({ name, bytes }: FilePiece): DamagedFile {
  const { tenant, document } = JSON.parse(Buffer.from(bytes).toString()) as DamagedFile
  return { tenant, document, hash: name.split('/').at(-2) ?? '' }
}

/** Returns the document of a file record, or undefined if the document did not exist when the file was added. */
export function boundDocument({ bytes }: FilePiece): DocumentKey | undefined {
  const record = JSON.parse(Buffer.from(bytes).toString()) as DamagedFile & { readonly incarnation?: string }
  return record.incarnation === undefined ? undefined : { tenant: record.tenant, id: record.document }
}
