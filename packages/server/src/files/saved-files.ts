/** Reads whole files, piece by piece, to save them or copy them to another place. Damaged ones are found on the way, and left out. */
import { type FileStore, type Store, type StoredPiece, StoreError } from '@joinery/sync'
import { type DocumentDeletion, hasEnded, precedesDeletion, readState } from './deletions.ts'
import { examine } from './examine.ts'
import { folderOfDocument, folderOfTenant, nameOfPiece } from './pieces.ts'
import { DAMAGED, type FileRecord, parseRecord, piecesOf, RECORD, readRecord } from './record.ts'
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

/** If the record itself is damaged, `tenant` and `document` are the names of their folders. */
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
    if (!file.record || !(await wants(file))) continue
    const { folder, hash } = file
    const record = await readRecord(store, folder)
    // It may have been removed since it was listed.
    if (record === undefined) continue
    if (record === DAMAGED) {
      const [tenant = '', document = ''] = folder.split('/')
      onDamaged({ tenant, document, hash })
      continue
    }
    const named = { tenant: record.tenant, document: record.document, hash }
    const state = states.get(folderOfDocument({ tenant: record.tenant, id: record.document }))
    if (state !== undefined && hasEnded(record, state)) continue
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
  yield { name: folder + RECORD, bytes: Buffer.from(JSON.stringify(record)) }
}

export interface CopiedFiles {
  /** Those that the target has at the end. */
  readonly files: number
  /** Pieces that were written. */
  readonly copied: number
  /** Pieces that were there already. */
  readonly present: number
}

export interface CopyFilesOptions extends Pick<ReadFilesOptions, 'onDamaged'> {
  /** Called before each piece that is copied; it may throw to stop. */
  readonly onProgress?: (done: number) => void
}

async function isIntact(store: FileStore, { folder, hash }: Pick<StoredFile, 'folder' | 'hash'>): Promise<boolean> {
  const record = await readRecord(store, folder)
  return record !== undefined && record !== DAMAGED && (await examine(store, folder, piecesOf(record)))?.hash === hash
}

/**
 * Whether the target has the source's record, or that of a later upload, which the older record would end. Versions
 * alone do not order records, because a restore sets them back.
 */
async function hasRecord(from: FileStore, to: FileStore, file: StoredFile, there?: StoredPiece): Promise<boolean> {
  if (!there || !file.record) return false
  const [source, target] = [await readRecord(from, file.folder), await readRecord(to, file.folder)]
  if (typeof source !== 'object' || typeof target !== 'object') return false
  if (JSON.stringify(source) === JSON.stringify(target)) return true
  if (source.boundMs !== undefined && target.boundMs !== undefined) return target.boundMs > source.boundMs
  return there.writtenMs >= file.record.writtenMs && (target.version ?? 0) > (source.version ?? 0)
}

/** Whether a piece of an archive is a record that would end a file that the store serves. */
export async function wouldEndFile(store: Store, files: FileStore, piece: FilePiece): Promise<boolean> {
  if (!isEndOfFile(piece)) return false
  const folder = piece.name.slice(0, -RECORD.length)
  const [present, archived] = [await readRecord(files, folder), parseRecord(piece.bytes)]
  if (typeof present !== 'object' || archived === undefined) return false
  const state = await readState(store, { tenant: present.tenant, id: present.document })
  return precedesDeletion(archived, state) && !hasEnded(present, state)
}

async function hasPiece(store: FileStore, { name, bytes }: FilePiece): Promise<boolean> {
  const found = await store.read(name)
  return found !== undefined && Buffer.compare(found, bytes) === 0
}

/** Copies the files that the target does not have, has in part, or has damaged. Each written piece is read back. */
export async function copyFiles(
  from: FileStore,
  to: FileStore,
  { onDamaged, onProgress = () => {} }: CopyFilesOptions,
): Promise<CopiedFiles> {
  const there = new Map<string, StoredPiece>()
  for await (const piece of to.list('')) there.set(piece.name, piece)
  let [files, copied, present] = [0, 0, 0]
  const wants = async (file: StoredFile): Promise<boolean> => {
    if (!(await hasRecord(from, to, file, there.get(file.folder + RECORD))) || !(await isIntact(to, file))) return true
    files += 1
    present += file.pieces.length + 1
    return false
  }
  for await (const piece of readFiles(from, { wants, onDamaged })) {
    onProgress(copied + present)
    // Names of pieces contain the hash of the file, but its record may have changed.
    if (!isEndOfFile(piece) && there.has(piece.name) && (await hasPiece(to, piece))) {
      present += 1
      continue
    }
    await to.write(piece.name, piece.bytes)
    // A server that uses the target may change a record at any time.
    if (!isEndOfFile(piece) && !(await hasPiece(to, piece))) {
      throw new StoreError('STORE_IO', `the piece ${piece.name} differs after it was written: check the target`)
    }
    copied += 1
    if (isEndOfFile(piece)) files += 1
  }
  return { files, copied, present }
}
