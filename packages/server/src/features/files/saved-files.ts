/** Reads whole files piece by piece, for backups and copies. Damaged files are reported and skipped. */
import { isDeepStrictEqual } from 'node:util'
import { type FileStore, StoreError } from '@joinery/sync'
import { mergeRecords } from './bindings.ts'
import { type DocumentDeletion, hasEnded } from './deletions.ts'
import { examine } from './examine.ts'
import { folderOfDocument, folderOfTenant, nameOfPiece } from './pieces.ts'
import {
  DAMAGED,
  encodeRecord,
  type FileRecord,
  parseRecord,
  piecesOf,
  RECORD,
  readRecord,
  writeRecord,
} from './record.ts'
import { type StoredFile, storedFiles } from './stored-files.ts'
import type { FileScope } from './types.ts'

/** One blob of a file store, as it is copied or backed up. */
export interface FilePiece {
  /** The piece's path in the file store. */
  readonly name: string
  /** The piece's content. */
  readonly bytes: Uint8Array
}

/** Identifies a file. If its record is damaged, `tenant` and `document` hold the hashed folder names. */
export interface DamagedFile {
  /** The tenant that owns the document. */
  readonly tenant: string
  /** The id of the document that the file belongs to. */
  readonly document: string
  /** The SHA-256 of the whole file, in hexadecimal. */
  readonly hash: string
}

/** Selects the files to read from a file store. */
export interface ReadFilesOptions {
  /** Restricts the read to one tenant or document. */
  readonly scope?: FileScope
  /** Return false to skip a file. */
  readonly wants?: (file: StoredFile) => boolean | Promise<boolean>
  /** Document deletions whose files are skipped. Read this list before reading the documents to be saved. */
  readonly deletions?: readonly DocumentDeletion[]
  /** Called for each file that cannot be read intact. */
  readonly onDamaged: (file: DamagedFile) => void
}

/** Returns the name prefix of all pieces in the scope. */
export function folderOfScope({ tenant, id }: FileScope): string {
  if (tenant === undefined) return ''
  return id === undefined ? folderOfTenant(tenant) : folderOfDocument({ tenant, id })
}

/** Whether a piece is a file's record. It is copied last, so an interrupted copy exposes no partial file. */
export const isEndOfFile = ({ name }: Pick<FilePiece, 'name'>): boolean => name.endsWith(`/${RECORD}`)

/** Returns whether the scope contains at least one complete file. */
export async function hasFiles(store: FileStore, scope: FileScope): Promise<boolean> {
  for await (const { record } of storedFiles(store, folderOfScope(scope))) if (record) return true
  return false
}

/** Yields the pieces of all complete files. Verifies each file first, so that damage never overwrites a good copy. */
export async function* readFiles(
  store: FileStore,
  { scope = {}, wants = () => true, deletions = [], onDamaged }: ReadFilesOptions,
): AsyncGenerator<FilePiece, void, undefined> {
  const states = new Map(deletions.map((deletion) => [folderOfDocument(deletion), deletion]))
  for await (const file of storedFiles(store, folderOfScope(scope))) {
    if (!file.record) continue
    const { folder, hash } = file
    const record = await readRecord(store, folder)
    // The file may have been removed since it was listed.
    if (record === undefined) continue
    const state = states.get(`${folder.split('/', 2).join('/')}/`)
    if ((record !== DAMAGED && state && hasEnded(record, state)) || !(await wants(file))) continue
    if (record === DAMAGED) {
      const [tenant = '', document = ''] = folder.split('/')
      onDamaged({ tenant, document, hash })
      continue
    }
    const named = { tenant: record.tenant, document: record.document, hash }
    if ((await examine(store, folder, piecesOf(record)))?.hash === hash) yield* piecesIn(store, folder, record)
    else if (await readRecord(store, folder)) onDamaged(named)
  }
}

async function* piecesIn(store: FileStore, folder: string, record: FileRecord): AsyncGenerator<FilePiece> {
  for (const piece of piecesOf(record)) {
    const name = folder + nameOfPiece(piece)
    const bytes = await store.read(name)
    // The file was removed after the check. Without a record, the pieces already yielded are ignored.
    if (bytes === undefined) return
    yield { name, bytes }
  }
  yield { name: folder + RECORD, bytes: encodeRecord(record) }
}

/** The result of copying files from one file store to another. */
export interface CopiedFiles {
  /** The number of files that were copied or already present. */
  readonly files: number
  /** The number of pieces written. */
  readonly copied: number
  /** The number of pieces that were already present. */
  readonly present: number
}

/** Options for copying files from one file store to another. */
export interface CopyFilesOptions extends Pick<ReadFilesOptions, 'onDamaged' | 'deletions'> {
  /** Called before each piece that is copied; it may throw to stop. */
  readonly onProgress?: (done: number) => void
}

async function isIntact(store: FileStore, folder: string, record: FileRecord): Promise<boolean> {
  const found = await examine(store, folder, piecesOf(record))
  return found !== undefined && folder.endsWith(`/${found.hash}/`)
}

/** Compares a value with a stored one after a JSON round trip, which drops undefined properties. */
const isSame = (next: unknown, stored: unknown): boolean => isDeepStrictEqual(JSON.parse(JSON.stringify(next)), stored)

/** Whether the target has the file intact, and merging the source's record would change nothing. */
async function hasFile(from: FileStore, to: FileStore, folder: string): Promise<boolean> {
  const [source, target] = [await readRecord(from, folder), await readRecord(to, folder)]
  if (typeof source !== 'object' || typeof target !== 'object') return false
  const merged = { ...mergeRecords(target, source), pieces: target.pieces }
  return isSame(merged, target) && (await isIntact(to, folder, target))
}

/**
 * Writes a piece from an archive or another file store unless it is already present, and returns whether it wrote. A
 * record is merged with the existing one, because another store may be serving the file from this file store.
 */
export async function writePiece(files: FileStore, piece: FilePiece): Promise<boolean> {
  if (await hasPiece(files, piece)) return false
  const folder = piece.name.slice(0, -RECORD.length)
  const present = isEndOfFile(piece) ? await readRecord(files, folder) : undefined
  if (typeof present !== 'object') {
    await files.write(piece.name, piece.bytes)
    return true
  }
  const incoming = parseRecord(piece.bytes) ?? present
  // Prefer the existing pieces: a server may be reading them, and may remove any other pieces as leftovers.
  const keepsPieces = isSame(present.pieces, incoming.pieces) || (await isIntact(files, folder, present))
  const { size, pieces } = keepsPieces ? present : incoming
  // Reread the record, which may have changed while a large file was being verified.
  const latest = await readRecord(files, folder)
  const merged = { ...mergeRecords(typeof latest === 'object' ? latest : present, incoming), size, pieces }
  if (isSame(merged, latest)) return false
  await writeRecord(files, folder, merged)
  return true
}

async function hasPiece(store: FileStore, { name, bytes }: FilePiece): Promise<boolean> {
  const found = await store.read(name)
  return found !== undefined && Buffer.compare(found, bytes) === 0
}

/** Copies the files that are missing, incomplete or damaged in the target. Verifies each written piece. */
export async function copyFiles(
  from: FileStore,
  to: FileStore,
  { onDamaged, deletions = [], onProgress = () => {} }: CopyFilesOptions,
): Promise<CopiedFiles> {
  let [files, copied, present] = [0, 0, 0]
  const wants = async (file: StoredFile): Promise<boolean> => {
    if (!(await hasFile(from, to, file.folder))) return true
    files += 1
    present += file.pieces.length + 1
    return false
  }
  for await (const piece of readFiles(from, { wants, deletions, onDamaged })) {
    onProgress(copied + present)
    if (isEndOfFile(piece)) files += 1
    if (!(await writePiece(to, piece))) {
      present += 1
      continue
    }
    // Records are not verified, because a server that uses the target may change them at any time.
    if (!isEndOfFile(piece) && !(await hasPiece(to, piece))) {
      throw new StoreError('STORE_IO', `the piece ${piece.name} was not written correctly: check the target storage`)
    }
    copied += 1
  }
  return { files, copied, present }
}
