/** Reads all items of a store in the canonical order used for hashing. */
import {
  DamagedRecordError,
  DamagedStoreError,
  type DocumentHead,
  type DocumentKey,
  type OnDamaged,
  ownValuePrefix,
  type Receipt,
  type Store,
} from '@joinery/sync'
import { companionPrefix, companionTenant, pages } from '@joinery/sync/internal'
import { documentBytes } from '../common/stored-document.ts'
import { structureOf } from '../common/structure.ts'
import { DataError } from './errors.ts'
import { inOrder } from './in-order.ts'
import type { Scope, StoreItem } from './items.ts'
import { type ArchiveLimits, archiveLimits } from './limits.ts'
import { readDocument } from './read-document.ts'
import { ReceiptMarks } from './receipt-marks.ts'

export interface ReadStoreOptions {
  /** The tenant or document to read. Defaults to the whole store. */
  readonly scope?: Scope
  /** Whether to read only documents, or also receipts and values. Scoped reads omit values, which have no tenant. */
  readonly content: 'documents' | 'everything'
  /** Receipts that expire at or before this time are skipped. */
  readonly expiredMs?: number
  /** Called with each document's head before its content is read. Return false to skip the document. */
  readonly wants?: (head: DocumentHead) => Promise<boolean>
  /** Called once for each damaged document, receipt or value, which is then skipped. If omitted, the read throws. */
  readonly onDamaged?: OnDamaged | undefined
  readonly signal?: AbortSignal | undefined
  readonly limits?: Partial<ArchiveLimits> | undefined
}

/**
 * Yields a store's items. Each document is consistent despite concurrent writes, but different documents are read at
 * different times. Only receipts that existed before their tenant's documents were read are included. Throws
 * `DATA_NOT_FOUND` if the scope names a missing tenant or document, `DATA_INTERRUPTED` on abort, and store errors.
 */
export async function* readStore(store: Store, options: ReadStoreOptions): AsyncGenerator<StoreItem, void, undefined> {
  const { scope = {}, content } = options
  const limits = { ...archiveLimits, ...options.limits }
  let found = false
  const reported = new Set<string>()
  const onDamaged: OnDamaged = (error) => {
    const name = JSON.stringify(error.record)
    found = true
    if (!reported.has(name)) options.onDamaged?.(error)
    reported.add(name)
  }
  const reading = { ...options, limits, onDamaged: options.onDamaged && onDamaged }
  // Companion documents are stored under a separate tenant, so a scoped read must fetch them explicitly.
  if (scope.tenant !== undefined) yield* documentsIn(store, companionsIn(store, scope.tenant, reading), reading)
  for await (const tenant of tenantsIn(store, scope, limits)) {
    const hasReceipts = content === 'everything' && scope.id === undefined
    // Include only receipts that exist before the documents are read, so that no receipt is copied without its write.
    const before = hasReceipts ? await marksOf(store, tenant, reading) : undefined
    for await (const document of documentsIn(store, keysIn(store, tenant, reading), reading)) {
      found = true
      yield document
    }
    if (before === undefined) continue
    for await (const receipt of receiptsIn(store, tenant, reading)) {
      if (!before.has(receipt)) continue
      found = true
      yield { type: 'receipt', receipt }
    }
  }
  if (scope.tenant === undefined && reading.onDamaged) await reportHeadless(store, reading.onDamaged)
  if (scope.tenant === undefined && content === 'everything') yield* valuesOf(store, reading.onDamaged)
  // `wants` can skip documents that exist, so finding none is not an error. No caller passes it with a scope.
  if (!found && scope.tenant !== undefined && options.wants === undefined) throw notFound(scope)
}

/** Reports documents whose head record is missing. Such documents appear in no listing. */
async function reportHeadless(store: Store, onDamaged: OnDamaged): Promise<void> {
  for (const key of (await structureOf(store)?.headless()) ?? [])
    onDamaged(new DamagedRecordError({ type: 'head', ...key }))
}

/** Yields the heads of all documents in a scope, including deleted ones, in store order. */
export async function* readHeads(
  store: Store,
  scope: Scope = {},
  { pageItemsMax }: Pick<ArchiveLimits, 'pageItemsMax'> = archiveLimits,
  onDamaged?: OnDamaged,
): AsyncGenerator<DocumentHead, void, undefined> {
  const { tenant: only, id } = scope
  if (only !== undefined && id !== undefined) {
    const head = await store.head({ tenant: only, id }).catch((error: unknown) => {
      if (!onDamaged || !(error instanceof DamagedRecordError)) throw error
      onDamaged(error)
    })
    if (head) yield head
    return
  }
  for await (const tenant of tenantsIn(store, scope, { pageItemsMax })) {
    const listing = { limit: pageItemsMax, deleted: true, onDamaged }
    for await (const page of pages(listing, (next) => store.documents(tenant, next))) yield* page.items
  }
}

/** Counts documents, including deleted ones. Skips damaged heads, which the subsequent read reports. */
export async function countDocuments(store: Store, scope: Scope = {}): Promise<number> {
  let count = 0
  for await (const _ of readHeads(store, scope, archiveLimits, () => {})) count += 1
  if (scope.tenant === undefined) return count
  const reading = { scope, content: 'documents', limits: archiveLimits, onDamaged: () => {} } as const
  for await (const _ of companionsIn(store, scope.tenant, reading)) count += 1
  return count
}

/** Returns whether a store has no documents, receipts or values, ignoring store-specific values. */
export async function isEmpty(store: Store): Promise<boolean> {
  for await (const _ of valuesOf(store)) return false
  for await (const tenant of tenantsIn(store, {}, archiveLimits)) {
    const documents = await store.documents(tenant, { limit: 1, deleted: true })
    const receipts = await store.receipts(tenant, { limit: 1 })
    if (documents.items.length + receipts.items.length > 0) return false
  }
  return true
}

type Reading = ReadStoreOptions & { readonly limits: ArchiveLimits }

async function* tenantsIn(
  store: Store,
  { tenant }: Scope,
  { pageItemsMax }: Pick<ArchiveLimits, 'pageItemsMax'>,
): AsyncGenerator<string> {
  if (tenant !== undefined) yield tenant
  else for await (const page of pages({ limit: pageItemsMax }, (next) => store.tenants(next))) yield* page.items
}

async function* keysIn(store: Store, tenant: string, reading: Reading): AsyncGenerator<DocumentKey> {
  const { scope, wants, signal, limits, onDamaged } = reading
  if (scope?.id !== undefined) {
    yield { tenant, id: scope.id }
    return
  }
  const listing = { limit: limits.pageItemsMax, deleted: true, onDamaged }
  for await (const { items: heads } of pages(listing, (next) => store.documents(tenant, next))) {
    for await (const key of wants ? wantedOf(heads, wants, limits) : keysOf(heads)) {
      if (signal?.aborted) throw interrupted()
      yield key
    }
  }
}

/** Yields the keys of the companion documents in a scope. Skips deleted ones, which have no content. */
async function* companionsIn(store: Store, tenant: string, reading: Reading): AsyncGenerator<DocumentKey> {
  const { scope, signal, limits, onDamaged } = reading
  const prefix = scope?.id === undefined ? '' : companionPrefix(scope.id)
  const listing = { limit: limits.pageItemsMax, prefix, onDamaged }
  for await (const { items: heads } of pages(listing, (next) => store.documents(companionTenant(tenant), next))) {
    if (signal?.aborted) throw interrupted()
    yield* keysOf(heads)
  }
}

function keysOf(heads: readonly DocumentHead[]): readonly DocumentKey[] {
  return heads.map(({ key }) => key)
}

async function* wantedOf(
  heads: readonly DocumentHead[],
  wants: NonNullable<ReadStoreOptions['wants']>,
  { aheadDocumentsMax }: ArchiveLimits,
): AsyncGenerator<DocumentKey> {
  const run = async (head: DocumentHead) => ((await wants(head)) ? head.key : undefined)
  for await (const key of inOrder(heads, { run, widthMax: () => aheadDocumentsMax })) if (key) yield key
}

/** Yields documents in id order, prefetching about as many as fit in `inFlightBytesMax`. */
async function* documentsIn(
  store: Store,
  keys: AsyncIterable<DocumentKey>,
  reading: Reading,
): AsyncGenerator<StoreItem> {
  const { limits, onDamaged } = reading
  let usualBytes = 1
  const run = (key: DocumentKey) =>
    readDocument(store, key, limits).catch((error: unknown) => {
      if (!onDamaged || !(error instanceof DamagedStoreError)) throw error
      // If the error names no record, as with a corrupt page, attribute the damage to this document.
      onDamaged(error instanceof DamagedRecordError ? error : new DamagedRecordError({ type: 'change', ...key }))
      return undefined
    })
  const widthMax = () =>
    Math.max(1, Math.min(limits.aheadDocumentsMax, Math.floor(limits.inFlightBytesMax / usualBytes)))
  for await (const document of inOrder(keys, { run, widthMax })) {
    if (!document) continue
    // The size estimate rises immediately and decays slowly, as more large documents may follow.
    usualBytes = Math.max(documentBytes(document), Math.floor(usualBytes * 0.9), 1)
    yield { type: 'document', document }
  }
}

async function marksOf(store: Store, tenant: string, reading: Reading): Promise<ReceiptMarks> {
  const marks = new ReceiptMarks()
  for await (const receipt of receiptsIn(store, tenant, reading)) marks.add(receipt)
  return marks
}

async function* receiptsIn(
  store: Store,
  tenant: string,
  { limits, expiredMs, signal, onDamaged }: Reading,
): AsyncGenerator<Receipt> {
  const isKept = ({ expiresAtMs }: Receipt) =>
    expiresAtMs === undefined || expiredMs === undefined || expiresAtMs > expiredMs
  for await (const page of pages({ limit: limits.pageItemsMax, onDamaged }, (next) => store.receipts(tenant, next))) {
    if (signal?.aborted) throw interrupted()
    for (const receipt of page.items) if (isKept(receipt)) yield receipt
  }
}

async function* valuesOf(store: Store, onDamaged?: OnDamaged): AsyncGenerator<StoreItem> {
  for (const { name, value } of await store.values('', onDamaged)) {
    if (!name.startsWith(ownValuePrefix)) yield { type: 'value', name, value }
  }
}

export function interrupted(): DataError {
  return new DataError('DATA_INTERRUPTED', 'the operation was interrupted')
}

function notFound({ tenant, id }: Scope): DataError {
  const what = id === undefined ? 'no data' : `no document ${JSON.stringify(id)}`
  return new DataError('DATA_NOT_FOUND', `tenant ${JSON.stringify(tenant)} has ${what}`)
}
