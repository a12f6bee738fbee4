/**
 * Fills an empty store. Until the copy is complete, the store is marked as unfinished and hosts refuse to serve its
 * partial data. An interrupted copy can be resumed from the same source, and skips data that is already stored.
 */
import {
  type DocumentHead,
  type DocumentKey,
  ownValuePrefix,
  type Receipt,
  type Store,
  type StoredDocument,
  unfinishedValue,
} from '@joinery/sync'
import { documentBytes } from '../common/stored-document.ts'
import { DataError } from './errors.ts'
import { runConcurrently } from './flow.ts'
import { ContentHash, sameTotals, type Totals } from './hash.ts'
import type { StoreItem } from './items.ts'
import { type ArchiveLimits, archiveLimits } from './limits.ts'
import { isEmpty } from './read-store.ts'

/**
 * Marks a store as being filled from `source`, a name that is stable across attempts. Returns whether an earlier copy
 * is being resumed. Throws `DATA_TARGET_NOT_EMPTY` if the store has its own data or data from another source.
 */
export async function beginFilling(target: Store, source: string): Promise<{ readonly isResumed: boolean }> {
  const begun = await target.value(unfinishedValue)
  if (begun === source) return { isResumed: true }
  if (begun !== undefined) {
    throw new DataError('DATA_TARGET_NOT_EMPTY', 'the target store contains an interrupted copy from another source')
  }
  await requireEmpty(target)
  await target.setValue(unfinishedValue, source)
  return { isResumed: false }
}

export async function requireEmpty(target: Store): Promise<void> {
  if (!(await isEmpty(target))) throw new DataError('DATA_TARGET_NOT_EMPTY', 'the target store is not empty')
}

export interface FillOptions {
  /** Whether an earlier copy is being resumed, so that some documents may already be stored. */
  readonly isResumed?: boolean
  /** Called after each document is stored or found to be present already. */
  readonly onDocument?: () => void
  readonly limits?: Partial<ArchiveLimits> | undefined
}

/** Writes items concurrently to a store that is being filled. Resolves when all of them are durable. */
export async function fillStore(
  target: Store,
  items: AsyncIterable<StoreItem>,
  { isResumed = false, onDocument, limits }: FillOptions = {},
): Promise<void> {
  const bounds = { ...archiveLimits, ...limits }
  let receipts: Receipt[] = []
  const storeReceipts = () => {
    const batch = receipts
    receipts = []
    return { bytes: 0, work: () => target.importReceipts(batch) }
  }
  await runConcurrently(items, bounds, (item) => {
    switch (item.type) {
      case 'document': {
        const { document } = item
        return { bytes: documentBytes(document), work: () => importOne(target, document, isResumed).then(onDocument) }
      }
      case 'receipt':
        return receipts.push(item.receipt) < bounds.receiptsTogetherMax ? undefined : storeReceipts()
      case 'value':
        return { bytes: 0, work: () => target.setValue(item.name, item.value) }
    }
  })
  await storeReceipts().work()
}

/** Whether the store already has the document with this exact version and metadata, so that it can be skipped. */
export async function hasHead(store: Store, head: DocumentHead): Promise<boolean> {
  const there = await store.head(head.key)
  if (!there) return false
  const { version, incarnation, deleted, snapshotVersion, compactedVersion, attributes } = there
  return (
    version === head.version &&
    incarnation === head.incarnation &&
    deleted === head.deleted &&
    snapshotVersion === head.snapshotVersion &&
    compactedVersion === head.compactedVersion &&
    attributes === head.attributes
  )
}

async function importOne(target: Store, document: StoredDocument, isResumed: boolean): Promise<void> {
  if (isResumed && (await hasHead(target, document.head))) return
  await target.importDocument(document, { arrival: 'kept', replaces: isResumed })
}

/** Removes all copied key-value pairs, because the source may have deleted some since the last attempt. */
export async function dropValues(target: Store): Promise<void> {
  for (const { name } of await target.values('')) {
    if (!name.startsWith(ownValuePrefix)) await target.setValue(name, undefined)
  }
}

/** Runs `onFilled` and clears the unfinished mark if source and target are equal. Otherwise throws `DATA_DIFFERS`. */
export async function finishFilling(
  target: Store,
  found: Totals,
  expected: Totals,
  onFilled: (() => Promise<void>) | undefined,
): Promise<void> {
  if (!sameTotals(found, expected)) {
    throw new DataError(
      'DATA_DIFFERS',
      `verification failed: the target has ${describeTotals(found)}, but the source has ${describeTotals(expected)}`,
    )
  }
  await onFilled?.()
  await target.setValue(unfinishedValue, undefined)
}

export type HashListener = (key: DocumentKey, hash: string) => void

/** Counts and hashes all items. `onDocument` receives the hash of each document. */
export async function totalsOf(items: AsyncIterable<StoreItem>, onDocument?: HashListener): Promise<Totals> {
  const all = new ContentHash()
  for await (const item of items) {
    const hash = all.add(item)
    if (item.type === 'document' && hash !== undefined) onDocument?.(item.document.head.key, hash)
  }
  return all.totals()
}

function describeTotals({ documents, receipts, values, hash }: Totals): string {
  return `${documents} documents, ${receipts} receipts and ${values} values with hash ${hash}`
}
