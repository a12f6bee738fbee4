/** Reads, writes and copies document files for the commands that move data. */

import {
  copyFiles,
  type DamagedFile,
  type FilePiece,
  type FileScope,
  filesPlace,
  folderOfScope,
  hasFiles,
  isEndOfFile,
  readFiles,
  setFilesPlace,
} from '@joinery/server'
import {
  adoptEntries,
  announceFiles,
  type DocumentDeletion,
  endServicePeriod,
  entriesToCarry,
  filesOwner,
  type ImportGuard,
  type ListedFile,
  listLostFiles,
  listServedFiles,
  markFiles,
  markLostGrants,
  missingFiles,
  standingOf,
  withdrawAnnouncedFiles,
  writePiece,
} from '@joinery/server/internal'
import { type FilesUrl, formatFilesUrl } from '@joinery/storage/files'
import type { StoreUrl } from '@joinery/storage/url'
import type { DocumentKey, FileStore, Store } from '@joinery/sync'
import type { ObjectUrl } from '../cloudflare/object-url.ts'
import { type OpenedObject, objectFiles } from '../cloudflare/open-object.ts'
import type { Environment } from '../environment.ts'
import { printable } from '../printable.ts'
import { readWebhooksPiece } from './carried-webhooks.ts'
import { LACKS_FILES_WARNING, nameOfFile, namingBy, requireIntact } from './damaged-files.ts'
import { besideFiles, type KnownFiles, openPlace, placeOfFiles, requireFilesOf } from './files-source.ts'
import { interrupted } from './interruption.ts'
import {
  boundDocument,
  entryPieces,
  fileOfRecord,
  type LostFile,
  listPieces,
  notesOf,
  readEntryPiece,
  readListPiece,
  readNote,
} from './lost-files.ts'
import type { Progress } from './progress.ts'

export interface FilesFlag {
  /** The URL of the file storage, or false to skip files. */
  readonly files?: string | false
}

type Place = FilesFlag & Pick<KnownFiles, 'known'>

interface Work {
  readonly environment: Environment
  readonly shown: Progress
  readonly signal: AbortSignal
}

const ADVICE = 'Specify the file location with --files, or skip files with --no-files.'

export class DocumentFiles {
  readonly #work: Work
  readonly #damaged: DamagedFile[] = []
  /** Files that were damaged or missing at the source of a restore, import or migration. */
  readonly #lost: LostFile[] = []
  /** The folders of documents whose files must be skipped. */
  readonly #skipped = new Set<string>()
  /** The folders of the files that were written. */
  readonly #brought = new Set<string>()
  /** The documents that have files in the archive, keyed by folder. */
  readonly #documents = new Map<string, DocumentKey>()
  /** Files skipped because of `--no-files`. */
  #omitted: DamagedFile[] = []
  /** Files that the import is about to write, plus those that the archive lists as missing. */
  readonly #coming: DamagedFile[] = []
  /** The folders of files that the source store withholds from download until a document references them. */
  readonly #awaited = new Set<string>()
  /** Entries of the source's file list that are copied along with its documents. */
  #entries: readonly ListedFile[] = []
  #named = namingBy([])
  #deletions: readonly DocumentDeletion[] = []
  #missing: readonly DamagedFile[] = []
  #store: FileStore | undefined
  /** The document store being restored, imported or migrated into. */
  #target: Store | undefined
  /** A file location that has not been recorded in the target store yet. */
  #newPlace: string | undefined
  #isMarked = false
  #pieces = 0
  #leftOut = 0
  #count = 0

  constructor(work: Work) {
    this.#work = work
  }

  /** How many files were read or written. */
  get count(): number {
    return this.#count
  }

  /**
   * Opens a store's file storage, unless files are skipped. Throws `UsageError` if it is unreadable, because a backup
   * without the files would look complete.
   */
  async open(store: StoreUrl, { files, known }: Place, isTarget = false): Promise<FilesUrl | undefined> {
    if (files === false) return undefined
    const url = placeOfFiles(store, files ?? known, ADVICE)
    this.#store = await openPlace(url, this.#work.environment.variables, { advice: ADVICE, isTarget })
    return url
  }

  /** Opens a source store's file storage. Like `open`, but also throws if the store's files are not there. */
  async openFrom(given: StoreUrl | ObjectUrl, place: FilesFlag & KnownFiles, scope: FileScope = {}): Promise<void> {
    if (given.kind !== 'object') await this.#openSource(besideFiles(given, place), place)
    else if (place.files !== false) this.#store = objectFiles(given, { signal: this.#work.signal })
    if (!this.#store) return
    const [listed, expected] = [await place.listed(scope), await place.expected(scope)]
    this.#named = namingBy([...listed, ...expected])
    this.#entries = await entriesToCarry(this.#store, listed, expected)
    this.#missing = await missingFiles(this.#store, expected)
    if (await hasFiles(this.#store, scope)) this.#deletions = await place.deletions(scope)
  }

  async #openSource(store: StoreUrl, place: FilesFlag & KnownFiles): Promise<void> {
    const url = await this.open(store, place)
    if (!url || !this.#store) return
    await requireFilesOf(this.#store, { ...place, store, url, advice: ADVICE }, this.#work.environment)
  }

  /** Collects the names of skipped files, so that the copied store can report them as missing. */
  async nameOmitted({ listed, expected }: KnownFiles): Promise<void> {
    if (this.#store) return
    this.#omitted = [...(await expected({}))]
    this.#entries = await entriesToCarry(undefined, await listed({}), [])
  }

  /** Throws `UsageError` if the target file location is unusable. Call this before creating the target store. */
  async checkTarget(url: StoreUrl, { files }: FilesFlag): Promise<void> {
    if (typeof files !== 'string') return
    const options = { advice: ADVICE, isTarget: true }
    await (await openPlace(placeOfFiles(url, files, ADVICE), this.#work.environment.variables, options)).close()
  }

  /** Opens a target store's file storage. The location is recorded in the store only once writing begins. */
  async openFor(store: Store, url: StoreUrl, { files }: FilesFlag): Promise<void> {
    const opened = await this.open(url, { known: await filesPlace(store), ...(files !== undefined && { files }) }, true)
    if (opened && files !== undefined) this.#newPlace = formatFilesUrl(opened)
    await endServicePeriod(store)
    this.#target = store
  }

  /** Like `openFor`, for a Durable Object. */
  openForObject(object: OpenedObject, { files }: FilesFlag): void {
    if (files !== false) this.#store = object.files
    this.#target = object.store
  }

  async #rememberPlace(store: Store): Promise<void> {
    if (this.#newPlace !== undefined) await setFilesPlace(store, this.#newPlace)
    this.#newPlace = undefined
  }

  /** Marks the file storage as owned by the target store, before the first file is written. */
  async #mark(files: FileStore): Promise<void> {
    const store = this.#target
    if (store === undefined || this.#isMarked) return
    this.#isMarked = true
    await this.#rememberPlace(store)
    await markFiles(files, store)
    if ((await standingOf(files, await filesOwner(store))) !== 'foreign') return
    this.#work.environment.stderr.write(
      'The file location belongs to another store. If that store is no longer in use, run joinery claim-files.\n',
    )
  }

  /** Whether `read` has anything to yield. */
  async areThere(scope: FileScope): Promise<boolean> {
    if (this.#entries.length > 0) return true
    if (!this.#store) return this.#omitted.length > 0
    return this.#missing.length > 0 || (await hasFiles(this.#store, scope))
  }

  async *read(scope: FileScope): AsyncGenerator<FilePiece, void, undefined> {
    yield* entryPieces(this.#entries)
    if (!this.#store) return yield* listPieces(this.#omitted)
    const onDamaged = (file: DamagedFile): void => void this.#damaged.push(this.#named(file))
    for await (const piece of readFiles(this.#store, { scope, deletions: this.#deletions, onDamaged })) {
      this.#proceed('reading files')
      yield piece
      if (isEndOfFile(piece)) this.#count += 1
    }
    yield* notesOf(this.#damaged, this.#missing)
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
    if (this.#target) await announceFiles(this.#target, this.#coming, this.#work.environment.nowMs())
  }

  /** Writes an archive piece. Skips the record of any file that `guard` withholds, which keeps that file hidden. */
  async write(piece: FilePiece, scope: FileScope = {}, guard?: ImportGuard): Promise<void> {
    const isWanted = (file: DamagedFile) => this.#isWantedFile(file, scope)
    const entries = readEntryPiece(piece)
    if (entries) return await this.#adopt(entries.filter(isWanted))
    const [lost, listed] = [readNote(piece), readListPiece(piece)]
    if (lost && isWanted(lost)) this.#lost.push(lost)
    if (listed) this.#omitted.push(...listed.filter(isWanted))
    if (lost || listed || readWebhooksPiece(piece) || !this.#isWanted(piece.name, scope)) return
    this.#proceed('writing files')
    const key = isEndOfFile(piece) && boundDocument(piece)
    if (key && (await guard?.withholds(key))) return
    if (key) this.#documents.set(folderOfScope(key), key)
    if (!this.#store) {
      if (!isEndOfFile(piece)) return
      this.#leftOut += 1
      this.#omitted.push(fileOfRecord(piece))
      return
    }
    await this.#mark(this.#store)
    await writePiece(this.#store, piece)
    if (!isEndOfFile(piece)) return
    this.#count += 1
    const folder = piece.name.slice(0, piece.name.lastIndexOf('/') + 1)
    if (!this.#awaited.has(folder)) this.#brought.add(folder)
  }

  async #adopt(entries: readonly ListedFile[]): Promise<void> {
    for (const { tenant, document: id, hash, isAwaited } of entries)
      if (isAwaited) this.#awaited.add(`${folderOfScope({ tenant, id })}${hash}/`)
    if (this.#target) await adoptEntries(this.#target, entries)
  }

  async copyTo(target: DocumentFiles): Promise<void> {
    target.#omitted = this.#omitted
    await target.#adopt(this.#entries)
    if (!this.#store || !target.#store) return
    if (await hasFiles(this.#store, {})) await target.#mark(target.#store)
    const { files } = await copyFiles(this.#store, target.#store, {
      deletions: this.#deletions,
      onDamaged: (file) => this.#damaged.push(this.#named(file)),
      onProgress: () => this.#proceed('copying files'),
    })
    this.#count = files
    for (const note of notesOf(this.#damaged, this.#missing)) await target.write(note)
  }

  /** Records the files that the target store has or should have, so that `verify` can report missing ones. */
  async list(scope: FileScope = {}, backupMs?: number): Promise<void> {
    if (!this.#target) return
    await this.#rememberPlace(this.#target)
    const nowMs = this.#work.environment.nowMs()
    // Infer lost documents from their files: exports do not list them, and damage can make their ids unreadable.
    await markLostGrants(this.#target, this.documents)
    await listLostFiles(this.#target, [...this.#lost, ...this.#omitted], nowMs)
    if (this.#store)
      await listServedFiles(this.#target, this.#store, { scope, nowMs, backupMs, brought: this.#brought })
    await withdrawAnnouncedFiles(this.#target, this.#coming)
  }

  /** Prints the files that are missing from the archive. */
  reportLost(): void {
    const { stderr } = this.#work.environment
    for (const file of this.#lost) {
      stderr.write(`${printable(`Left out the ${file.reason} file ${nameOfFile(file)}.`)}\n`)
    }
    if (this.#lost.length > 0) stderr.write(LACKS_FILES_WARNING)
  }

  #proceed(phase: string): void {
    const { signal, shown } = this.#work
    if (signal.aborted) throw interrupted()
    this.#pieces += 1
    shown.update(phase, this.#pieces, undefined, 'pieces')
  }

  /** Damaged files that were skipped while reading. */
  get damaged(): readonly DamagedFile[] {
    return this.#damaged
  }

  /** Uploaded files that documents reference but that are missing from the file storage. */
  get missing(): readonly DamagedFile[] {
    return this.#missing
  }

  /** Throws `DamagedDataError` if any file was damaged or missing. */
  requireIntact(): void {
    requireIntact(this.#damaged, this.#missing)
  }

  reportLeftOut(archive: string): void {
    if (this.#leftOut === 0) {
      const text = `The archive was created without its ${this.#omitted.length} files; restore them with joinery copy-files.\n`
      if (this.#omitted.length > 0) this.#work.environment.stderr.write(text)
      return
    }
    const advice = `joinery import ${archive} --existing skip adds them`
    this.#work.environment.stderr.write(`${this.#leftOut} files are left out; ${advice}.\n`)
  }

  async close(): Promise<void> {
    await this.#store?.close()
  }
}
