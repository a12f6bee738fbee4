/**
 * The store's own list of uploaded files, used to detect lost files. Backups contain only the entries that cannot be
 * derived from file records; the rest are added by the commands that fill a store, by its first server and by each
 * sweep. A file removed as unused stays listed until its document is deleted, so that a late reference to it is
 * detected too.
 */
import { type DocumentHead, type DocumentKey, type FileStore, ownValuePrefix, type Store } from '@joinery/sync'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { hasLostGrants } from '../../recovery/lost-grants.ts'
import { settingKinds } from '../../values/setting-kinds.ts'
import { boundTo, type DocumentState, isBoundElsewhere, lastBoundVersion } from './bindings.ts'
import { hasEnded, isDeletedSince, readState } from './deletions.ts'
import { GIVEN_UP } from './marks.ts'
import { folderOfFile } from './pieces.ts'
import { type Binding, DAMAGED, type FileRecord, readRecord } from './record.ts'
import { type DamagedFile, folderOfScope } from './saved-files.ts'
import { storedFiles } from './stored-files.ts'
import { referencesOf } from './stored-references.ts'
import type { FileScope } from './types.ts'

const PREFIX = settingKinds.fileList.prefix

/** The key under which the store id is saved once the existing files have been added to the list. */
const LISTED = `${ownValuePrefix}files-listed`

/** The key that holds the time of the backup from which the store was restored. */
const BACKUP_TIME = `${ownValuePrefix}files-backup-time`

/** A file that the document store expects the file store to have. */
export interface ExpectedFile extends DamagedFile {
  /** The state of the file's document; absent if the document is damaged. */
  readonly state?: DocumentState
  /** Set if the list entry does not bind the file to the current incarnation, so the file record must do so. */
  readonly needsBinding?: true
}

/** An entry in the document store's list of expected files. */
export interface ListedFile extends DamagedFile, Binding {
  /** The file was added at a document version that this store has lost or not yet received. */
  readonly isAwaited?: true
}

interface Entry extends ListedFile {
  /** An import is about to write the file. The file is expected, but not yet bound to an incarnation. */
  readonly isAnnounced?: true
}

/** The number of entries written concurrently, so that they share one disk flush. */
const WRITES_MAX = 500

const folderOf = ({ tenant, document: id, hash }: DamagedFile): string => folderOfFile({ tenant, id }, hash)

const parseEntry = (text: string): Entry => ({ version: 0, ...JSON.parse(text) })

async function readEntry(store: Store, folder: string): Promise<Entry | undefined> {
  const entry = await readAnyEntry(store, folder)
  return entry?.isAnnounced || entry?.isAwaited ? undefined : entry
}

async function readAnyEntry(store: Store, folder: string): Promise<Entry | undefined> {
  const text = await unlessDamaged(store.value(PREFIX + folder))
  return text === undefined ? undefined : parseEntry(text)
}

export async function listFile(store: Store, file: DamagedFile, binding: Binding): Promise<void> {
  const { incarnation, version = 0 } = binding
  const entry = await readEntry(store, folderOf(file))
  if (entry && ((entry.version ?? 0) >= version || (incarnation && incarnation === entry.incarnation))) return
  await store.setValue(PREFIX + folderOf(file), JSON.stringify({ ...file, ...binding }))
}

/** Whether a file was uploaded after the last deletion of its document. */
export async function isListed(store: Store, folder: string, state: DocumentState): Promise<boolean> {
  // The entry matters only if the document has ever been deleted.
  const entry = state.tombstone && (await readEntry(store, folder))
  return entry !== undefined && state.head?.deleted === false && !isDeletedSince(entry, state)
}

/** Whether a file was uploaded completely to the current incarnation of its document. */
export async function hasHadFile(store: Store, folder: string, state: DocumentState): Promise<boolean> {
  const entry = await readEntry(store, folder)
  if (entry === undefined || state.head?.deleted !== false || isDeletedSince(entry, state)) return false
  return (entry.incarnation ?? state.head.incarnation) === state.head.incarnation
}

/**
 * Whether a file belongs to a document that was lost in a restore and whose id has been reused. The list entry
 * overrides the file record, which another store that shares the files may have rebound since the upload.
 */
export async function isWithheld(
  store: Store,
  folder: string,
  record: FileRecord,
  state: DocumentState,
): Promise<boolean> {
  if (state.head?.deleted !== false || !isBoundElsewhere(record, state)) return false
  return !belongsTo(await readAnyEntry(store, folder), state.head)
}

function belongsTo(entry: Entry | undefined, { incarnation }: Pick<DocumentHead, 'incarnation'>): boolean {
  if (entry === undefined || entry.isAnnounced || entry.isAwaited) return false
  return (entry.incarnation ?? incarnation) === incarnation
}

/** Whether a file is newer than the restored backup. Compares times, as access rule changes create no version. */
async function isAfterBackup(store: Store, { boundMs = 0 }: FileRecord): Promise<boolean> {
  const time = await unlessDamaged(store.value(BACKUP_TIME))
  return time !== undefined && boundMs > Number(time)
}

/**
 * Whether a file was added at a document version that the store has lost. The lost changes may also have revoked a
 * role, so the file is not served until the document refers to it or it is uploaded again. The result is recorded in
 * the file list, because new writes reuse the lost version numbers.
 */
export async function isAwaited(
  store: Store,
  { record, hash, isBrought }: { readonly record: FileRecord; readonly hash: string; readonly isBrought?: boolean },
  head: Pick<DocumentHead, 'key' | 'incarnation' | 'version'>,
): Promise<boolean> {
  const entry = await readAnyEntry(store, folderOfFile(head.key, hash))
  const isLater = entry
    ? entry.isAwaited
    : lastBoundVersion(record, head) > head.version || (!isBrought && (await isAfterBackup(store, record)))
  // A document omitted from a backup is recreated without grants, so its restored files are safe to serve.
  if (!isLater || (entry === undefined && (await hasLostGrants(store, head.key)))) return false
  return !(await referencesOf(store, head.key)(hash))
}

interface Listing {
  /** The folders of the files copied along with the documents, except those marked `isAwaited` in the source. */
  readonly brought?: ReadonlySet<string>
  /** The time of the backup that is being restored. */
  readonly backupMs?: number | undefined
  readonly scope?: FileScope
  readonly nowMs: number
  readonly signal?: AbortSignal
}

/** Scans `files` and adds those of the store's documents to the store's file list. Returns the number of files. */
export async function listServedFiles(store: Store, files: FileStore, options: Listing): Promise<number> {
  const { scope = {}, nowMs, signal, brought, backupMs } = options
  if (backupMs !== undefined) await store.setValue(BACKUP_TIME, String(backupMs))
  let count = 0
  for await (const { folder, hash, record: piece } of storedFiles(files, folderOfScope(scope))) {
    signal?.throwIfAborted()
    const record = piece && (await readRecord(files, folder))
    if (record === undefined || record === DAMAGED) continue
    const { tenant, document } = record
    const state = await unlessDamaged(readState(store, { tenant, id: document }))
    if (state?.head?.deleted !== false || hasEnded(record, state)) continue
    const [file, binding] = [{ tenant, document, hash }, boundTo(state, nowMs)]
    const isBrought = brought?.has(folder) === true
    if (await isWithheld(store, folder, record, state)) {
      // List a referenced file so that it is reported, but keep it withheld. An upload replaces the entry.
      const elsewhere = { ...binding, incarnation: record.incarnation, version: state.tombstone?.version ?? 0 }
      if (isBrought && (await referencesOf(store, { tenant, id: document })(hash)))
        await listFile(store, file, elsewhere)
      continue
    }
    const head = { ...state.head, key: { tenant, id: document } }
    // An import may add files to an older copy of their document; `ImportGuard` has compared the grants.
    const isImported = isBrought && backupMs === undefined
    if (isImported || !(await isAwaited(store, { record, hash, isBrought }, head))) await listFile(store, file, binding)
    else await store.setValue(PREFIX + folder, JSON.stringify({ ...file, ...binding, isAwaited: true } satisfies Entry))
    count += 1
  }
  return count
}

/** Builds the file list once per store, because the store may predate that list or its files may have been copied. */
export async function listServedFilesOnce(store: Store, files: FileStore, options: Listing): Promise<void> {
  const { storeId } = store.identity
  if ((await unlessDamaged(store.value(LISTED))) === storeId) return
  if ((await listServedFiles(store, files, options)) > 0) await store.setValue(LISTED, storeId)
}

/** Records files missing from the source of a restore, import or migration, so that they are still reported. */
export async function listLostFiles(store: Store, lost: Iterable<DamagedFile>, nowMs: number): Promise<void> {
  for (const { tenant, document, hash } of lost) {
    if ((await readAnyEntry(store, folderOf({ tenant, document, hash })))?.isAwaited) continue
    const state = await readState(store, { tenant, id: document })
    if (state.head?.deleted === false) await listFile(store, { tenant, document, hash }, boundTo(state, nowMs))
  }
}

/** Yields the entries of the store's file list, including those for unreferenced files. */
export async function* listedFiles(store: Store, scope: FileScope): AsyncGenerator<ListedFile, void, undefined> {
  for (const { value } of await store.values(PREFIX + folderOfScope(scope), () => {})) {
    const entry = parseEntry(value)
    if (!entry.isAnnounced) yield entry
  }
}

/** Returns the file list entries to include in a store copy: those that cannot be derived from file records. */
export async function entriesToCarry(
  files: FileStore | undefined,
  listed: readonly ListedFile[],
  expected: readonly ExpectedFile[],
): Promise<ListedFile[]> {
  const servedByList = new Set<string>()
  for (const file of expected) {
    const record = files && !file.needsBinding && (await readRecord(files, folderOf(file)))
    if (typeof record === 'object' && file.state && isBoundElsewhere(record, file.state))
      servedByList.add(folderOf(file))
  }
  return listed.filter((file) => file.isAwaited || servedByList.has(folderOf(file)))
}

/** Copies another store's file list entries, except for files that were uploaded to this store. */
export function adoptEntries(store: Store, entries: readonly ListedFile[]): Promise<void> {
  return forEachFile(entries, async (entry, folder) => {
    if ((await readEntry(store, folder)) === undefined) await store.setValue(PREFIX + folder, JSON.stringify(entry))
  })
}

/** Adds provisional list entries for files before an import writes their documents. `listFile` replaces them. */
export function announceFiles(store: Store, files: readonly DamagedFile[], nowMs: number): Promise<void> {
  return forEachFile(files, async ({ tenant, document, hash }, folder) => {
    if ((await readAnyEntry(store, folder)) !== undefined) return
    const entry: Entry = { tenant, document, hash, boundMs: nowMs, isAnnounced: true }
    await store.setValue(PREFIX + folder, JSON.stringify(entry))
  })
}

/** After a complete import, removes any provisional entries left by `announceFiles`. */
export function withdrawAnnouncedFiles(store: Store, files: readonly DamagedFile[]): Promise<void> {
  return forEachFile(files, async (_, folder) => {
    if ((await readAnyEntry(store, folder))?.isAnnounced) await unlistFile(store, folder)
  })
}

async function forEachFile<File extends DamagedFile>(
  files: readonly File[],
  write: (file: File, folder: string) => Promise<void>,
): Promise<void> {
  for (let at = 0; at < files.length; at += WRITES_MAX)
    await Promise.all(files.slice(at, at + WRITES_MAX).map((file) => write(file, folderOf(file))))
}

/** Removes the entries of files deleted with a document, including files removed earlier as unused. */
export async function unlistEndedFiles(store: Store, key: DocumentKey): Promise<void> {
  for (const { name, value } of await store.values(PREFIX + folderOfScope(key), () => {})) {
    if (isDeletedSince(parseEntry(value), await readState(store, key))) await store.setValue(name, undefined)
  }
}

export function unlistFile(store: Store, folder: string): Promise<void> {
  return store.setValue(PREFIX + folder, undefined)
}

/** Yields the uploaded files that documents or kept versions refer to. Store damage is left to `verifyStore`. */
export async function* expectedFiles(store: Store, scope: FileScope): AsyncGenerator<ExpectedFile, void, undefined> {
  let last: (DocumentKey & { readonly refersTo: (hash: string) => Promise<boolean> }) | undefined
  for (const { value } of await store.values(PREFIX + folderOfScope(scope), () => {})) {
    const entry = parseEntry(value)
    const file = { tenant: entry.tenant, document: entry.document, hash: entry.hash }
    const key = { tenant: file.tenant, id: file.document }
    if (last?.tenant !== key.tenant || last.id !== key.id) last = { ...key, refersTo: referencesOf(store, key) }
    if (!(await last.refersTo(file.hash))) continue
    const state = await unlessDamaged(readState(store, key))
    if (state?.head === undefined) yield file
    else if (!isDeletedSince(entry, state))
      yield { ...file, state, ...(!belongsTo(entry, state.head) && { needsBinding: true }) }
  }
}

/** Returns the expected files that cannot be served, except those whose loss the operator has accepted. */
export async function missingFiles(files: FileStore, expected: Iterable<ExpectedFile>): Promise<ExpectedFile[]> {
  const givenUp = new Set(
    Buffer.from((await files.read(GIVEN_UP)) ?? '')
      .toString()
      .split('\n'),
  )
  return (await absent(files, expected)).filter((file) => !givenUp.has(folderOf(file)))
}

/** Marks all missing files as permanently lost, so that they are no longer reported. Returns the number of files. */
export async function giveUpMissingFiles(files: FileStore, expected: Iterable<ExpectedFile>): Promise<number> {
  const folders = (await absent(files, expected)).map(folderOf)
  if (folders.length === 0) await files.remove([GIVEN_UP])
  else await files.write(GIVEN_UP, Buffer.from(folders.join('\n')))
  return folders.length
}

async function absent(files: FileStore, expected: Iterable<ExpectedFile>): Promise<ExpectedFile[]> {
  const found: ExpectedFile[] = []
  for (const file of expected) {
    const record = await readRecord(files, folderOf(file))
    // Skip damaged records: `readFiles` reports them.
    if (record === undefined || (record !== DAMAGED && isRefused(record, file))) found.push(file)
  }
  return found
}

function isRefused(record: FileRecord, { state, needsBinding }: ExpectedFile): boolean {
  if (state === undefined) return false
  return hasEnded(record, state) || (needsBinding === true && isBoundElsewhere(record, state))
}
