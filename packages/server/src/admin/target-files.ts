/** Writes the files of a restore, an import or a migration, and records them in the store. */
import type { DocumentKey, FileStore, Store } from '@joinery/sync'
import {
  adoptEntries,
  announceFiles,
  type ListedFile,
  listLostFiles,
  listServedFiles,
  withdrawAnnouncedFiles,
} from '../features/files/expected-files.ts'
import { filesOwner, markFiles, standingOf } from '../features/files/ownership.ts'
import { setFilesPlace } from '../features/files/place.ts'
import {
  type DamagedFile,
  type FilePiece,
  folderOfScope,
  isEndOfFile,
  writePiece,
} from '../features/files/saved-files.ts'
import type { FileScope } from '../features/files/types.ts'
import type { ImportGuard } from '../recovery/import-guard.ts'
import { markLostGrants } from '../recovery/lost-grants.ts'
import { boundDocument, fileOfRecord, type LostFile, readEntryPiece, readListPiece, readNote } from './lost-files.ts'
import { readWebhooksPiece } from './webhooks-piece.ts'

/** The store that is written to, and its file storage. */
export interface Target {
  readonly store: Store
  /** Undefined if files are skipped. */
  readonly files: FileStore | undefined
  /** A file location to record in the store once writing begins. */
  readonly newPlace?: string | undefined
}

interface Options {
  readonly nowMs: () => number
  /** Reports progress, and may throw to stop the work. */
  readonly onPiece: () => void
  /** Called if another store has marked the file storage as its own. */
  readonly onForeign: () => void
}

export class TargetFiles {
  readonly store: Store
  readonly files: FileStore | undefined
  /** Files that were damaged or missing at the source. */
  readonly lost: LostFile[] = []
  /** Files that were skipped, here or at the source. */
  readonly omitted: DamagedFile[] = []
  /** How many files were skipped here. */
  leftOut = 0
  /** How many files were written. */
  count = 0
  readonly #options: Options
  /** The folders of documents whose files must be skipped. */
  readonly #skipped = new Set<string>()
  /** The folders of the files that were written. */
  readonly #brought = new Set<string>()
  /** The documents that have files in the archive, keyed by folder. */
  readonly #documents = new Map<string, DocumentKey>()
  /** Files that the import is about to write, plus those that the archive lists as missing. */
  readonly #coming: DamagedFile[] = []
  /** The folders of files that the source store withholds from download until a document references them. */
  readonly #awaited = new Set<string>()
  #newPlace: string | undefined
  #isMarked = false

  constructor({ store, files, newPlace }: Target, options: Options) {
    this.store = store
    this.files = files
    this.#newPlace = newPlace
    this.#options = options
  }

  async #rememberPlace(): Promise<void> {
    if (this.#newPlace !== undefined) await setFilesPlace(this.store, this.#newPlace)
    this.#newPlace = undefined
  }

  /** Marks the file storage as owned by the store. Call this before the first file is written. */
  async mark(files: FileStore): Promise<void> {
    if (this.#isMarked) return
    this.#isMarked = true
    await this.#rememberPlace()
    await markFiles(files, this.store)
    if ((await standingOf(files, await filesOwner(this.store))) === 'foreign') this.#options.onForeign()
  }

  /** Excludes a document's files from subsequent writes. */
  skip(key: DocumentKey): void {
    this.#skipped.add(folderOfScope(key))
  }

  #isWanted(name: string, scope: FileScope): boolean {
    return name.startsWith(folderOfScope(scope)) && !this.#skipped.has(`${name.split('/', 2).join('/')}/`)
  }

  #isWantedFile({ tenant, document: id }: DamagedFile, scope: FileScope): boolean {
    return this.#isWanted(folderOfScope({ tenant, id }), scope)
  }

  /** Collects the files referenced by an archive piece, for `announce`. */
  async note(piece: FilePiece, scope: FileScope, guard: ImportGuard): Promise<void> {
    const lost = readNote(piece)
    const lacking = lost ? [lost] : readListPiece(piece)
    if (lacking) this.#coming.push(...lacking.filter((file) => this.#isWantedFile(file, scope)))
    if (lacking || !isEndOfFile(piece) || !this.#isWanted(piece.name, scope)) return
    const key = boundDocument(piece)
    if (key && (await guard.withholds(key))) return
    if (key) this.#documents.set(folderOfScope(key), key)
    this.#coming.push(fileOfRecord(piece))
  }

  /** The documents that own the files passed to `note` or `write`. */
  get documents(): Iterable<DocumentKey> {
    return this.#documents.values()
  }

  /** Registers the expected files before documents are imported, so an interrupted import shows them as missing. */
  async announce(): Promise<void> {
    await announceFiles(this.store, this.#coming, this.#options.nowMs())
  }

  /** Writes an archive piece. Skips the record of any file that `guard` withholds, which keeps that file hidden. */
  async write(piece: FilePiece, scope: FileScope = {}, guard?: ImportGuard): Promise<void> {
    const isWanted = (file: DamagedFile) => this.#isWantedFile(file, scope)
    const entries = readEntryPiece(piece)
    if (entries) return await this.#adopt(entries.filter(isWanted))
    const [lost, listed] = [readNote(piece), readListPiece(piece)]
    if (lost && isWanted(lost)) this.lost.push(lost)
    if (listed) this.omitted.push(...listed.filter(isWanted))
    if (lost || listed || readWebhooksPiece(piece) || !this.#isWanted(piece.name, scope)) return
    this.#options.onPiece()
    const key = isEndOfFile(piece) && boundDocument(piece)
    if (key && (await guard?.withholds(key))) return
    if (key) this.#documents.set(folderOfScope(key), key)
    if (!this.files) {
      if (!isEndOfFile(piece)) return
      this.leftOut += 1
      this.omitted.push(fileOfRecord(piece))
      return
    }
    await this.mark(this.files)
    await writePiece(this.files, piece)
    if (!isEndOfFile(piece)) return
    this.count += 1
    const folder = piece.name.slice(0, piece.name.lastIndexOf('/') + 1)
    if (!this.#awaited.has(folder)) this.#brought.add(folder)
  }

  async #adopt(entries: readonly ListedFile[]): Promise<void> {
    for (const { tenant, document: id, hash, isAwaited } of entries)
      if (isAwaited) this.#awaited.add(`${folderOfScope({ tenant, id })}${hash}/`)
    await adoptEntries(this.store, entries)
  }

  /** Records the files that the target store has or should have, so that `verify` can report missing ones. */
  async list(scope: FileScope = {}, backupMs?: number): Promise<void> {
    await this.#rememberPlace()
    const nowMs = this.#options.nowMs()
    // Infer lost documents from their files: exports do not list them, and damage can make their ids unreadable.
    await markLostGrants(this.store, this.documents)
    await listLostFiles(this.store, [...this.lost, ...this.omitted], nowMs)
    if (this.files) await listServedFiles(this.store, this.files, { scope, nowMs, backupMs, brought: this.#brought })
    await withdrawAnnouncedFiles(this.store, this.#coming)
  }
}
