/** Writes an archive of a whole store into an empty one. */
import type { Store } from '@joinery/sync'
import type { PieceListener } from './archived-files.ts'
import { type Archive, openArchive } from './decode-archive.ts'
import type { ArchiveHeader } from './encode-archive.ts'
import { DataError } from './errors.ts'
import { beginFilling, dropValues, fillStore, finishFilling, type HashListener, totalsOf } from './fill-store.ts'
import type { Totals } from './hash.ts'
import type { StoreItem } from './items.ts'
import { type ArchiveLimits, archiveLimits } from './limits.ts'
import { counter } from './progress.ts'
import { interrupted, readStore } from './read-store.ts'
import { unpacked } from './unpack.ts'

/** Opens the bytes of an archive from the beginning; called once per pass over it. */
export type OpenBytes = () => AsyncIterable<Uint8Array>

/** `reading` checks the file, `writing` fills the store, `checking` reads it again. */
export interface RestoreProgress {
  readonly phase: 'reading' | 'writing' | 'checking'
  readonly done: number
  /** Known after the file was checked. */
  readonly total?: number
}

export interface RestoreOptions {
  readonly open: OpenBytes
  readonly to: Store
  readonly onProgress?: (progress: RestoreProgress) => void
  /** Called for each document of the target when it is read again. */
  readonly onHash?: HashListener
  /** Writes the files of the archive, piece by piece. Until the last one is written, the target is unfinished. */
  readonly onPiece?: PieceListener | undefined
  /**
   * Called when the target equals the archive. Until it resolves, the target is unfinished. It may change values and
   * the attributes of documents: a resumed restore puts those back first.
   */
  readonly onFilled?: () => Promise<void>
  /** Stops at the next document. The same call resumes the copy. */
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

interface OpeningRestoreOptions extends Omit<RestoreOptions, 'to'> {
  /** Called once the archive has passed its check, so that a refused one creates no store. */
  readonly to: (header: ArchiveHeader) => Promise<Store>
}

/**
 * Reads the archive through, and only then writes: a damaged one changes nothing. Throws `DATA_NOT_BACKUP` for an archive of a part
 * of a store, `DATA_TARGET_NOT_EMPTY`, `DATA_INTERRUPTED`, `DATA_DIFFERS`, `DATA_DAMAGED` and its like, and the errors of the store.
 */
export async function restore(
  options: RestoreOptions | OpeningRestoreOptions,
): Promise<Totals & { readonly isResumed: boolean }> {
  const { open, signal, limits, onProgress = () => {}, onHash, onPiece } = options
  const { header, totals } = await checkArchive(open, {
    signal,
    limits,
    onDocument: counter((done) => onProgress({ phase: 'reading', done })),
  })
  requireWhole(header)
  const to = typeof options.to === 'function' ? await options.to(header) : options.to
  const { isResumed } = await beginFilling(to, `archive ${header.storeId} ${header.madeAt} ${totals.hash}`)
  if (isResumed) await dropValues(to)
  const total = totals.documents
  const archive = await openArchive(unpacked(open()), limits, onPiece)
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
  /** The next item is read after it has resolved. */
  readonly onItem?: (item: StoreItem) => Promise<void>
  readonly onPiece?: PieceListener | undefined
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

/** Checks a whole archive. Throws `DATA_DAMAGED` and the like for any fault in it. */
export async function checkArchive(
  open: OpenBytes,
  { onDocument, onItem, onPiece, signal, limits }: CheckOptions = {},
): Promise<{ readonly header: ArchiveHeader; readonly totals: Totals }> {
  const archive = await openArchive(unpacked(open()), { ...archiveLimits, ...limits }, onPiece)
  // At their end, the items are compared with the last line of the archive.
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

/** The items, until the signal aborts. */
export async function* stoppable(
  items: ReturnType<Archive['items']>,
  signal: AbortSignal | undefined,
): AsyncGenerator<StoreItem> {
  for await (const item of items) {
    if (signal?.aborted) throw interrupted()
    yield item
  }
}

function requireWhole({ content, scope }: ArchiveHeader): void {
  if (content === 'everything' && scope.tenant === undefined) return
  throw new DataError('DATA_NOT_BACKUP', 'the archive has only a part of a store')
}
