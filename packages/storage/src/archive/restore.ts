/** Restores a full backup into an empty store. */
import type { Store } from '@joinery/sync'
import type { PieceListener } from './archived-files.ts'
import { openArchive } from './decode-archive.ts'
import type { ArchiveHeader } from './encode-archive.ts'
import { DataError } from './errors.ts'
import { beginFilling, dropValues, fillStore, finishFilling, type HashListener, totalsOf } from './fill-store.ts'
import type { Totals } from './hash.ts'
import type { StoreItem } from './items.ts'
import type { ArchiveLimits } from './limits.ts'
import { counter } from './progress.ts'
import { interrupted, readStore } from './read-store.ts'
import { unpacked } from './unpack.ts'

/** Returns a new byte stream from the start of an archive. Called once for each pass over the archive. */
export type OpenBytes = () => AsyncIterable<Uint8Array>

/** `reading` validates the file, `writing` fills the store, and `checking` verifies the store. */
export interface RestoreProgress {
  readonly phase: 'reading' | 'writing' | 'checking'
  readonly done: number
  /** The total number of documents. Absent until the archive has been validated. */
  readonly total?: number
}

export interface RestoreOptions {
  readonly open: OpenBytes
  readonly to: Store
  readonly onProgress?: (progress: RestoreProgress) => void
  /** Called with the hash of each document when the target is verified. */
  readonly onHash?: HashListener
  /** Writes the archive's files, piece by piece. The target store stays marked as unfinished until all are written. */
  readonly onPiece?: PieceListener | undefined
  /**
   * Called when the target equals the archive. The target stays marked as unfinished until this resolves. The callback
   * may change values and document attributes, because a resumed restore resets them first.
   */
  readonly onFilled?: () => Promise<void>
  /** Aborts the restore at the next document. Repeat the call to resume. */
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

interface OpeningRestoreOptions extends Omit<RestoreOptions, 'to'> {
  /** Opens the target. Called only after validation, so that an invalid archive does not create a store. */
  readonly to: (header: ArchiveHeader) => Promise<Store>
}

/**
 * Restores an archive after validating all of it, so a damaged archive changes nothing. Throws `DATA_NOT_BACKUP` for a
 * partial archive, `DATA_TARGET_NOT_EMPTY`, `DATA_INTERRUPTED`, `DATA_DIFFERS`, archive errors such as `DATA_DAMAGED`,
 * and store errors.
 */
export async function restore(
  options: RestoreOptions | OpeningRestoreOptions,
): Promise<Totals & { readonly isResumed: boolean }> {
  const { open, limits } = options
  return restoreBackup((onPiece) => openBackup(open, { limits, onPiece }), options)
}

/** The content to restore: an archive, or a view of archives. Its items must be in store order. */
export interface Backup {
  readonly header: ArchiveHeader
  items(): AsyncIterable<StoreItem>
}

/** Opens a backup for one pass over its items. */
export type OpenBackup = (onPiece: PieceListener | undefined) => Promise<Backup>

export function openBackup(open: OpenBytes, { limits, onPiece }: CheckOptions): Promise<Backup> {
  return openArchive(unpacked(open()), limits, onPiece)
}

interface BackupRestoreOptions extends Omit<RestoreOptions | OpeningRestoreOptions, 'open'> {
  /** Sees the content while it is validated, and can throw to prevent the restore. */
  readonly inspect?: Pick<CheckOptions, 'onItem' | 'onPiece'>
}

/** Like `restore`, for any `Backup`. */
export async function restoreBackup(open: OpenBackup, options: BackupRestoreOptions): ReturnType<typeof restore> {
  const { signal, limits, onProgress = () => {}, onHash, onPiece, inspect = {} } = options
  const { header, totals } = await checkBackup(await open(inspect.onPiece), {
    ...inspect,
    signal,
    onDocument: counter((done) => onProgress({ phase: 'reading', done })),
  })
  requireWhole(header)
  const to = typeof options.to === 'function' ? await options.to(header) : options.to
  const { isResumed } = await beginFilling(to, `archive ${header.storeId} ${header.madeAt} ${totals.hash}`)
  if (isResumed) await dropValues(to)
  const total = totals.documents
  const archive = await open(onPiece)
  const items = stoppable(archive.items(), signal)
  const onDocument = counter((done) => onProgress({ phase: 'writing', done, total }))
  await fillStore(to, items, { isResumed, onDocument, limits })
  const count = counter((done) => onProgress({ phase: 'checking', done, total }))
  const reading = { content: 'everything', signal, limits } as const
  const found = await totalsOf(readStore(to, reading), (key, hash) => {
    onHash?.(key, hash)
    count()
  })
  await finishFilling(to, found, totals, options.onFilled)
  return { ...found, isResumed }
}

export interface CheckOptions {
  readonly onDocument?: HashListener
  /** Called for each item. The next item is not read until the returned promise resolves. */
  readonly onItem?: (item: StoreItem) => Promise<void>
  readonly onPiece?: PieceListener | undefined
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

/** Validates a whole archive. Throws `DATA_DAMAGED`, `DATA_TRUNCATED` or `DATA_FORMAT` if it is invalid. */
export async function checkArchive(
  open: OpenBytes,
  options: CheckOptions = {},
): Promise<{ readonly header: ArchiveHeader; readonly totals: Totals }> {
  return checkBackup(await openBackup(open, options), options)
}

async function checkBackup(
  archive: Backup,
  { onDocument, onItem, signal }: CheckOptions,
): ReturnType<typeof checkArchive> {
  // Iterating to the end also verifies the items against the totals in the archive.
  const items = stoppable(archive.items(), signal)
  return { header: archive.header, totals: await totalsOf(onItem ? observed(items, onItem) : items, onDocument) }
}

async function* observed(
  items: AsyncIterable<StoreItem>,
  onItem: (item: StoreItem) => Promise<void>,
): AsyncGenerator<StoreItem> {
  for await (const item of items) {
    await onItem(item)
    yield item
  }
}

/** Yields the items, and throws `DATA_INTERRUPTED` if the signal is aborted. */
export async function* stoppable(
  items: AsyncIterable<StoreItem>,
  signal: AbortSignal | undefined,
): AsyncGenerator<StoreItem> {
  for await (const item of items) {
    if (signal?.aborted) throw interrupted()
    yield item
  }
}

function requireWhole({ content, scope }: ArchiveHeader): void {
  if (content === 'everything' && scope.tenant === undefined) return
  throw new DataError('DATA_NOT_BACKUP', 'the archive is a partial export, not a full backup')
}
