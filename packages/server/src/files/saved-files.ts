/** Reads whole files, piece by piece, to save them or copy them to another place. Damaged ones are found on the way, and left out. */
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

/** All files, those of a tenant, or those of one document. */
export interface FileScope {
  readonly tenant?: string
  readonly id?: string
}

export interface FilePiece {
  readonly name: string
  readonly bytes: Uint8Array
}

/** If `readFiles` finds the record itself damaged, `tenant` and `document` are the names of their folders. */
export interface DamagedFile {
  readonly tenant: string
  readonly document: string
  readonly hash: string
}

export interface ReadFilesOptions {
  readonly scope?: FileScope
  readonly wants?: (file: StoredFile) => boolean | Promise<boolean>
  /** Leaves out the files that these have ended. Read them before the documents that are saved with the files. */
  readonly deletions?: readonly DocumentDeletion[]
  readonly onDamaged: (file: DamagedFile) => void
}

/** Names of all pieces in the scope begin with it. */
export function folderOfScope({ tenant, id }: FileScope): string {
  if (tenant === undefined) return ''
  return id === undefined ? folderOfTenant(tenant) : folderOfDocument({ tenant, id })
}

/** The record of a file is its last piece, so a copy that is interrupted has no file without its content. */
export const isEndOfFile = ({ name }: Pick<FilePiece, 'name'>): boolean => name.endsWith(`/${RECORD}`)

export async function hasFiles(store: FileStore, scope: FileScope): Promise<boolean> {
  for await (const { record } of storedFiles(store, folderOfScope(scope))) if (record) return true
  return false
}

/** The pieces of all complete files. Each file is read twice: first to check it, because none of its pieces may replace those of an intact copy if it is damaged. */
export async function* readFiles(
  store: FileStore,
  { scope = {}, wants = () => true, deletions = [], onDamaged }: ReadFilesOptions,
): AsyncGenerator<FilePiece, void, undefined> {
  const states = new Map(deletions.map((deletion) => [folderOfDocument(deletion), deletion]))
  for await (const file of storedFiles(store, folderOfScope(scope))) {
    if (!file.record) continue
    const { folder, hash } = file
    const record = await readRecord(store, folder)
    // It may have been removed since it was listed.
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
    // Removed since it was checked: without its record, the rest is no file.
    if (bytes === undefined) return
    yield { name, bytes }
  }
  yield { name: folder + RECORD, bytes: encodeRecord(record) }
}

export interface CopiedFiles {
  /** Those that the target has at the end. */
  readonly files: number
  /** Pieces that were written. */
  readonly copied: number
  /** Pieces that were there already. */
  readonly present: number
}

export interface CopyFilesOptions extends Pick<ReadFilesOptions, 'onDamaged' | 'deletions'> {
  /** Called before each piece that is copied; it may throw to stop. */
  readonly onProgress?: (done: number) => void
}

async function isIntact(store: FileStore, folder: string, record: FileRecord): Promise<boolean> {
  const found = await examine(store, folder, piecesOf(record))
  return found !== undefined && folder.endsWith(`/${found.hash}/`)
}

/** Compares values as they are stored. */
const isSame = (next: unknown, stored: unknown): boolean => isDeepStrictEqual(JSON.parse(JSON.stringify(next)), stored)

/** Whether the target has an intact file, whose record the source's would add nothing to. */
async function hasFile(from: FileStore, to: FileStore, folder: string): Promise<boolean> {
  const [source, target] = [await readRecord(from, folder), await readRecord(to, folder)]
  if (typeof source !== 'object' || typeof target !== 'object') return false
  const merged = { ...mergeRecords(target, source), pieces: target.pieces }
  return isSame(merged, target) && (await isIntact(to, folder, target))
}

/**
 * Writes a piece from an archive or another place, unless the same is there. Returns whether it wrote. A record is
 * merged with the one that is there, because any store may be serving the file from this place.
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
  // A server may be reading the pieces of the present record, and removing the others.
  const keepsPieces = isSame(present.pieces, incoming.pieces) || (await isIntact(files, folder, present))
  const { size, pieces } = keepsPieces ? present : incoming
  // It is read again, because the check of a large file takes long.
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

/** Copies the files that the target does not have, has in part, or has damaged. Each written piece is read back. */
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
    // A server that uses the target may change a record at any time.
    if (!isEndOfFile(piece) && !(await hasPiece(to, piece))) {
      throw new StoreError('STORE_IO', `the piece ${piece.name} differs after it was written: check the target`)
    }
    copied += 1
  }
  return { files, copied, present }
}
