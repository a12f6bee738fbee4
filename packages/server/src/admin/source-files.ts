/** Reads the files of a store, for a backup, an export, a migration or a verification. */
import type { FileStore } from '@joinery/sync'
import type { DocumentDeletion } from '../features/files/deletions.ts'
import { entriesToCarry, type ListedFile, missingFiles } from '../features/files/expected-files.ts'
import {
  copyFiles,
  type DamagedFile,
  type FilePiece,
  folderOfScope,
  hasFiles,
  isEndOfFile,
  readFiles,
} from '../features/files/saved-files.ts'
import type { FileScope } from '../features/files/types.ts'
import type { Inspection } from './admin.ts'
import { entryPieces, listPieces, notesOf } from './lost-files.ts'
import type { TargetFiles } from './target-files.ts'

export class SourceFiles {
  readonly #files: FileStore | undefined
  readonly #scope: FileScope
  readonly #onPiece: () => void
  /** Entries of the store's file list that are copied along with its documents. */
  #entries: readonly ListedFile[] = []
  #omitted: readonly DamagedFile[] = []
  #deletions: readonly DocumentDeletion[] = []
  #named = namingBy([])
  /** Damaged files that were skipped while reading. */
  readonly damaged: DamagedFile[] = []
  /** Uploaded files that documents reference but that are missing from the file storage. */
  missing: readonly DamagedFile[] = []
  /** How many files were read. */
  count = 0

  /**
   * @param files undefined if files are skipped.
   * @param onPiece reports progress, and may throw to stop the work.
   */
  constructor(files: FileStore | undefined, scope: FileScope, onPiece: () => void) {
    this.#files = files
    this.#scope = scope
    this.#onPiece = onPiece
  }

  /** Compares the file storage with the store's records. Call this before reading. */
  async compareWith(admin: Inspection): Promise<void> {
    if (!this.#files) return
    const [listed, expected] = [await admin.listedFiles(this.#scope), await admin.expectedFiles(this.#scope)]
    this.#named = namingBy([...listed, ...expected])
    this.#entries = await entriesToCarry(this.#files, listed, expected)
    this.missing = await missingFiles(this.#files, expected)
    if (await hasFiles(this.#files, this.#scope)) this.#deletions = await admin.documentDeletions(this.#scope)
  }

  /** Collects the names of skipped files, so that a copy of the store can report them as missing. */
  async nameOmitted(admin: Inspection): Promise<void> {
    if (this.#files) return
    this.#omitted = await admin.expectedFiles({})
    this.#entries = await entriesToCarry(undefined, await admin.listedFiles({}), [])
  }

  /** Whether `read` has anything to yield. */
  async hasPieces(): Promise<boolean> {
    if (this.#entries.length + this.#omitted.length + this.missing.length > 0) return true
    return this.#files !== undefined && hasFiles(this.#files, this.#scope)
  }

  async *read(): AsyncGenerator<FilePiece, void, undefined> {
    yield* entryPieces(this.#entries)
    if (!this.#files) return yield* listPieces(this.#omitted)
    for await (const piece of readFiles(this.#files, { scope: this.#scope, ...this.#reading() })) {
      this.#onPiece()
      yield piece
      if (isEndOfFile(piece)) this.count += 1
    }
    yield* notesOf(this.damaged, this.missing)
  }

  async copyTo(target: TargetFiles): Promise<void> {
    for (const piece of [...entryPieces(this.#entries), ...listPieces(this.#omitted)]) await target.write(piece)
    if (!this.#files || !target.files) return
    if (await hasFiles(this.#files, {})) await target.mark(target.files)
    this.count = (await copyFiles(this.#files, target.files, { ...this.#reading(), onProgress: this.#onPiece })).files
    for (const note of notesOf(this.damaged, this.missing)) await target.write(note)
  }

  #reading() {
    return { deletions: this.#deletions, onDamaged: (file: DamagedFile) => void this.damaged.push(this.#named(file)) }
  }
}

/** Returns a function that recovers tenant and document ids from folder names, for files with a damaged record. */
export function namingBy(listed: readonly DamagedFile[]): (file: DamagedFile) => DamagedFile {
  let documents: ReadonlyMap<string, DamagedFile> | undefined
  return (file) => {
    documents ??= new Map(listed.map((known) => [folderOfScope({ tenant: known.tenant, id: known.document }), known]))
    const { tenant, document } = documents.get(`${file.tenant}/${file.document}/`) ?? file
    return { tenant, document, hash: file.hash }
  }
}
