/** Copies a store into another one, then verifies that the two are equal. */
import { requireFinished, type Store } from '@joinery/sync'
import { DataError } from './errors.ts'
import {
  beginFilling,
  dropValues,
  fillStore,
  finishFilling,
  type HashListener,
  hasHead,
  totalsOf,
} from './fill-store.ts'
import type { Totals } from './hash.ts'
import type { ArchiveLimits } from './limits.ts'
import { counter } from './progress.ts'
import { countDocuments, readStore } from './read-store.ts'

/** `copying` counts documents written. `checking` counts documents read back from both stores. */
export interface MigrateProgress {
  readonly phase: 'copying' | 'checking'
  readonly done: number
  readonly total: number
}

export interface MigrateOptions {
  readonly from: Store
  readonly to: Store
  /** The current Unix time in milliseconds, used to skip expired receipts. */
  readonly nowMs: number
  /** Called after each document. */
  readonly onProgress?: (progress: MigrateProgress) => void
  /** Called with the hash of each document when the target is verified. */
  readonly onHash?: HashListener
  /** Called once the target has all documents. The target stays marked as unfinished until this resolves. */
  readonly onFilled?: () => Promise<void>
  /** Aborts the copy at the next document. Repeat the call to resume. */
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

export interface Migrated extends Totals {
  /** Whether this call resumed an interrupted copy. */
  readonly isResumed: boolean
}

/**
 * Copies everything except store-specific values. Throws `DATA_TARGET_NOT_EMPTY` or `DATA_TARGET_IS_SOURCE` before
 * writing. Later it can throw `DATA_INTERRUPTED`, `DATA_DIFFERS` (another program wrote to either store) or a store
 * error; the target is then marked as unfinished, and repeating the call resumes the copy.
 */
export async function migrate(options: MigrateOptions): Promise<Migrated> {
  const { from, to, nowMs, onProgress = () => {}, signal, limits } = options
  if (from.identity.storeId === to.identity.storeId) {
    throw new DataError('DATA_TARGET_IS_SOURCE', 'source and target are the same store')
  }
  await requireFinished(from)
  const { isResumed } = await beginFilling(to, `store ${from.identity.storeId}`)
  const reading = {
    content: 'everything',
    expiredMs: nowMs,
    signal,
    limits,
  } as const
  const total = await countDocuments(from)
  const copied = counter((done) => onProgress({ phase: 'copying', done, total }))
  if (isResumed) {
    // Drop expired receipts and all values copied by the interrupted attempt: the source may have deleted them since.
    await to.purgeReceipts(nowMs)
    await dropValues(to)
  }
  const wants = async (head: Parameters<typeof hasHead>[1]) => {
    const isThere = await hasHead(to, head)
    if (isThere) copied()
    return !isThere
  }
  const items = readStore(from, { ...reading, ...(isResumed && { wants }) })
  await fillStore(to, items, { isResumed, onDocument: copied, limits })
  const checked = counter((done) => onProgress({ phase: 'checking', done, total: 2 * total }))
  const [source, target] = await Promise.all([
    totalsOf(readStore(from, reading), checked),
    totalsOf(readStore(to, reading), (key, hash) => {
      options.onHash?.(key, hash)
      checked()
    }),
  ])
  await finishFilling(to, target, source, options.onFilled)
  return { ...target, isResumed }
}
