/** The files of documents, for the commands that move data. */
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
import type { Environment } from '../environment.ts'
import { printable } from '../printable.ts'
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
  /** The address of their place, or false to leave them out. */
  readonly files?: string | false
}

type Place = FilesFlag & Pick<KnownFiles, 'known'>

interface Work {
  readonly environment: Environment
  readonly shown: Progress
  readonly signal: AbortSignal
}

const ADVICE = 'Give their place with --files, or leave them out with --no-files.'

export class DocumentFiles {
  readonly #work: Work
  readonly #damaged: DamagedFile[] = []
  /** The files that the source of a store that is written did not have. */
  readonly #lost: LostFile[] = []
  /** The folders of documents whose files are not written. */
  readonly #skipped = new Set<string>()
  /** The folders of the files that were written. */
  readonly #brought = new Set<string>()
  /** The documents that an archive has files of, by their folders. */
  readonly #documents = new Map<string, DocumentKey>()
  /** The files that are left out on request. */
  #omitted: DamagedFile[] = []
  /** The files that an import is about to write, or that its archive lacks. */
  readonly #coming: DamagedFile[] = []
  /** The folders of the files that the source withholds until their documents refer to them. */
  readonly #awaited = new Set<string>()
  /** The entries of the source's list of files that go with its documents. */
  #entries: readonly ListedFile[] = []
  #named = namingBy([])
  #deletions: readonly DocumentDeletion[] = []
  #missing: readonly DamagedFile[] = []
  #store: FileStore | undefined
  /** The store that files are written for. */
  #target: Store | undefined
  /** The place that the target does not know of yet. */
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

  /** Opens the files of a store, unless they are left out. Throws `UsageError` if they cannot be read, because a backup without them would look complete. */
  async open(store: StoreUrl, { files, known }: Place, isTarget = false): Promise<FilesUrl | undefined> {
    if (files === false) return undefined
    const url = placeOfFiles(store, files ?? known, ADVICE)
    this.#store = await openPlace(url, this.#work.environment.variables, { advice: ADVICE, isTarget })
    return url
  }

  /** The same for a store that is read. Also throws if the files that it has written are not there. */
  async openFrom(given: StoreUrl, place: FilesFlag & KnownFiles, scope: FileScope = {}): Promise<void> {
    const store = besideFiles(given, place)
    const url = await this.open(store, place)
    if (!url || !this.#store) return
    await requireFilesOf(this.#store, { ...place, store, url, advice: ADVICE }, this.#work.environment)
    const [listed, expected] = [await place.listed(scope), await place.expected(scope)]
    this.#named = namingBy([...listed, ...expected])
    this.#entries = await entriesToCarry(this.#store, listed, expected)
    this.#missing = await missingFiles(this.#store, expected)
    if (await hasFiles(this.#store, scope)) this.#deletions = await place.deletions(scope)
  }

  /** Takes along the names of the files that are left out, so that the copy of the store can tell that it lacks them. */
  async nameOmitted({ listed, expected }: KnownFiles): Promise<void> {
    if (this.#store) return
    this.#omitted = [...(await expected({}))]
    this.#entries = await entriesToCarry(undefined, await listed({}), [])
  }

  /** Throws `UsageError` for a place that cannot take files. Call it before the target store is created. */
  async checkTarget(url: StoreUrl, { files }: FilesFlag): Promise<void> {
    if (typeof files !== 'string') return
    const options = { advice: ADVICE, isTarget: true }
    await (await openPlace(placeOfFiles(url, files, ADVICE), this.#work.environment.variables, options)).close()
  }

  /** Opens the place for the files of a store that is written. The store remembers it once it is sure to be written. */
  async openFor(store: Store, url: StoreUrl, { files }: FilesFlag): Promise<void> {
    const opened = await this.open(url, { known: await filesPlace(store), ...(files !== undefined && { files }) }, true)
    if (opened && files !== undefined) this.#newPlace = formatFilesUrl(opened)
    await endServicePeriod(store)
    this.#target = store
  }

  async #rememberPlace(store: Store): Promise<void> {
    if (this.#newPlace !== undefined) await setFilesPlace(store, this.#newPlace)
    this.#newPlace = undefined
  }

  /** Marks the place before the first file is written to it. */
  async #mark(files: FileStore): Promise<void> {
    const store = this.#target
    if (store === undefined || this.#isMarked) return
    this.#isMarked = true
    await this.#rememberPlace(store)
    await markFiles(files, store)
    if ((await standingOf(files, await filesOwner(store))) !== 'foreign') return
    this.#work.environment.stderr.write(
      'The place for files belongs to another store. If that one is no longer in use, run joinery claim-files.\n',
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

  /** Leaves out the files of a document from now on. */
  skip(key: DocumentKey): void {
    this.#skipped.add(folderOfScope(key))
  }

  #isWanted(name: string, scope: FileScope): boolean {
    return name.startsWith(folderOfScope(scope)) && !this.#skipped.has(`${name.split('/', 2).join('/')}/`)
  }

  #isWantedFile({ tenant, document: id }: DamagedFile, scope: FileScope): boolean {
    return this.#isWanted(folderOfScope({ tenant, id }), scope)
  }

  /** Remembers the files that a piece of an archive names, for `announce`. */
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

  /** The documents that the noted or written files belong to. */
  get documents(): Iterable<DocumentKey> {
    return this.#documents.values()
  }

  /** Call it before documents are imported, so that the store misses their files if the import is interrupted. */
  async announce(): Promise<void> {
    if (this.#target) await announceFiles(this.#target, this.#coming, this.#work.environment.nowMs())
  }

  /** Writes a piece of an archive. A file that the guard withholds gets no record, and so does not exist. */
  async write(piece: FilePiece, scope: FileScope = {}, guard?: ImportGuard): Promise<void> {
    const isWanted = (file: DamagedFile) => this.#isWantedFile(file, scope)
    const entries = readEntryPiece(piece)
    if (entries) return await this.#adopt(entries.filter(isWanted))
    const [lost, listed] = [readNote(piece), readListPiece(piece)]
    if (lost && isWanted(lost)) this.#lost.push(lost)
    if (listed) this.#omitted.push(...listed.filter(isWanted))
    if (lost || listed || !this.#isWanted(piece.name, scope)) return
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

  /** Notes in the store that was written which files it has or should have, so that `verify` can name those it lacks. */
  async list(scope: FileScope = {}, backupMs?: number): Promise<void> {
    if (!this.#target) return
    await this.#rememberPlace(this.#target)
    const nowMs = this.#work.environment.nowMs()
    // An export does not say what it has left out, and the name of a damaged document may be unknown.
    await markLostGrants(this.#target, this.documents)
    await listLostFiles(this.#target, [...this.#lost, ...this.#omitted], nowMs)
    if (this.#store)
      await listServedFiles(this.#target, this.#store, { scope, nowMs, backupMs, brought: this.#brought })
    await withdrawAnnouncedFiles(this.#target, this.#coming)
  }

  /** Names the files that the archive lacks. */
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

  /** The files that were left out of what was read. */
  get damaged(): readonly DamagedFile[] {
    return this.#damaged
  }

  /** The uploaded files that documents refer to, and that are not in their place. */
  get missing(): readonly DamagedFile[] {
    return this.#missing
  }

  /** Throws `DamagedDataError`. */
  requireIntact(): void {
    requireIntact(this.#damaged, this.#missing)
  }

  reportLeftOut(archive: string): void {
    if (this.#leftOut === 0) {
      const text = `The archive was made without its ${this.#omitted.length} files; joinery copy-files brings them back.\n`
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
