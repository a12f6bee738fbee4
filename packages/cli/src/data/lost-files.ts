/**
 * How an archive names the files that it lacks. Damage is found only while files are read, after the values, so each
 * note is a last piece. The archive keeps its format, and earlier releases restore a note as a harmless stray piece.
 */

import type { DamagedFile, FilePiece } from '@joinery/server'
import type { ListedFile } from '@joinery/server/internal'
import type { DocumentKey } from '@joinery/sync'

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

/** Returns undefined if the piece is not a note. */
export function readNote({ name, bytes }: FilePiece): LostFile | undefined {
  return name.startsWith(NOTES) ? (JSON.parse(Buffer.from(bytes).toString()) as LostFile) : undefined
}

const LIST = 'joinery-file-list/'
const ENTRIES = 'joinery-file-entries/'
const FILES_PER_PIECE = 1_000

/** The files that a backup leaves out on request, so that the restored store misses them until they are copied. */
export function listPieces(files: readonly DamagedFile[]): Iterable<FilePiece> {
  const names = files.map(({ tenant, document, hash }) => ({ tenant, document, hash }))
  return inPieces(LIST, names)
}

/** Entries of the store's list of files. They precede the files, so that none is served before its entry is there. */
export function entryPieces(entries: readonly ListedFile[]): Iterable<FilePiece> {
  return inPieces(ENTRIES, entries)
}

function* inPieces(folder: string, files: readonly DamagedFile[]): Iterable<FilePiece> {
  for (let at = 0; at < files.length; at += FILES_PER_PIECE)
    yield { name: `${folder}${at}`, bytes: Buffer.from(JSON.stringify(files.slice(at, at + FILES_PER_PIECE))) }
}

/** Returns undefined if the piece has no such entries. */
export function readEntryPiece({ name, bytes }: FilePiece): readonly ListedFile[] | undefined {
  return name.startsWith(ENTRIES) ? (JSON.parse(Buffer.from(bytes).toString()) as ListedFile[]) : undefined
}

/** Returns undefined if the piece is not such a list. */
export function readListPiece({ name, bytes }: FilePiece): readonly DamagedFile[] | undefined {
  return name.startsWith(LIST) ? (JSON.parse(Buffer.from(bytes).toString()) as DamagedFile[]) : undefined
}

/** The file whose record is in a piece. */
export function fileOfRecord({ name, bytes }: FilePiece): DamagedFile {
  const { tenant, document } = JSON.parse(Buffer.from(bytes).toString()) as DamagedFile
  return { tenant, document, hash: name.split('/').at(-2) ?? '' }
}

/** The document of a record, unless it did not exist yet when the file was added. */
export function boundDocument({ bytes }: FilePiece): DocumentKey | undefined {
  const record = JSON.parse(Buffer.from(bytes).toString()) as DamagedFile & { readonly incarnation?: string }
  return record.incarnation === undefined ? undefined : { tenant: record.tenant, id: record.document }
}
