/** The store with a journal in front of its database. It queues the writes, and passes all other calls on. */
import type { OnDamaged, Store } from '@joinery/sync'
import { DamagedRecordError, StoreError } from '@joinery/sync/internal/store'
import { commitBytes } from '../../common/adapter-store.ts'
import { checkCommitArguments, checkReceiptArguments } from '../../common/arguments.ts'
import { withStandIn } from '../../common/stand-in.ts'
import { checkStoredDocument, documentBytes } from '../../common/stored-document.ts'
import { type Structure, withStructure } from '../../common/structure.ts'
import { writeQueue } from '../../common/write-queue.ts'
import { storeFailure } from '../failure.ts'
import { defaultSqliteLimits } from '../limits.ts'
import type { SqliteStoreOptions } from '../options.ts'
import { type Arguments, type CallName, type Database, onThisThread, type Result } from '../thread/database.ts'
import { DatabaseThread, workerFile } from '../thread/database-thread.ts'
import { type Description, type Listed, openDatabase, type WriteCall } from './database-calls.ts'
import { Writer } from './writer.ts'

/** @param worker the script of the database's thread. Without one, the database runs on this thread. */
export async function openJournaledStore(
  options: SqliteStoreOptions,
  worker: string | undefined = workerFile(),
): Promise<Store> {
  const { path, limits = {}, driver, random, space, schedule, openLog } = options
  const database: Database =
    worker === undefined || (driver ?? random ?? space ?? schedule ?? openLog)
      ? onThisThread(await openDatabase(options))
      : await DatabaseThread.open(worker, { path, limits, journal: true })
  try {
    const description = await database.call('describe')
    return storeOver(new Writer(database, description, options), description, options)
  } catch (error) {
    await database.close()
    throw error
  }
}

function storeOver(writer: Writer, { identity }: Description, options: SqliteStoreOptions): Store {
  const queue = writeQueue<WriteCall>({
    flush: (calls) => writer.flush(calls),
    schedule: options.schedule ?? setImmediate,
    after: (ms, run) => setTimeout(run, ms),
    limits: { ...defaultSqliteLimits, ...options.limits },
  })
  /** A scrub queues a write after its first step, so `close` has to wait for it. */
  const scrubs = new Set<Promise<unknown>>()
  let closing: Promise<void> | undefined

  function requireOpen(): void {
    if (closing) throw new StoreError('STORE_CLOSED', 'the store was closed')
  }
  async function call<Name extends CallName>(name: Name, ...args: Arguments<Name>): Promise<Result<Name>> {
    requireOpen()
    return await writer.call(name, ...args)
  }
  async function submit(bytes: number, ...write: WriteCall): Promise<void> {
    requireOpen()
    return queue.submit(bytes, write)
  }
  async function scrub(): Promise<string | undefined> {
    const left = await call('scrub')
    await queue.submit(0, ['eraseJournal'])
    return left
  }
  async function close(): Promise<void> {
    // biome-ignore lint/plugin: each caller gets the result of its own call.
    await Promise.allSettled(scrubs)
    await queue.drained()
    await writer.close()
  }

  const store: Store = {
    ...readsOver(call),
    identity,
    lost: writer.lost,
    full: writer.full,
    async commit(commit) {
      requireOpen()
      checkCommitArguments(commit)
      return queue.submit(commitBytes(commit), ['commit', commit])
    },
    async importDocument(document, how) {
      requireOpen()
      checkStoredDocument(document)
      return submit(documentBytes(document), 'importDocument', document, how)
    },
    async importReceipts(receipts) {
      requireOpen()
      receipts.forEach(checkReceiptArguments)
      const bytes = receipts.reduce((sum, { answer }) => sum + answer.length, 0)
      return submit(bytes, 'importReceipts', receipts)
    },
    setValue: (name, value) => submit(name.length + (value?.length ?? 0), 'setValue', name, value),
    forget: (keys) => submit(0, 'forget', keys),
    compact: (key, snapshot, keepAfter) => call('compact', key, snapshot, keepAfter),
    purgeReceipts: (nowMs) => call('purgeReceipts', nowMs),
    scrub() {
      const scrubbing = scrub().finally(() => scrubs.delete(scrubbing))
      scrubs.add(scrubbing)
      return scrubbing
    },
    close() {
      closing ??= close()
      return closing
    },
  }
  const structure: Structure = {
    headless: () => call('headless'),
    hasLowCounters: () => call('hasLowCounters'),
    raiseCounters: () => submit(0, 'raiseCounters'),
    countUnchecked: () => call('countUnchecked'),
  }
  return withStructure(withStandIn(store, writer.presence), structure, storeFailure)
}

function readsOver(call: Writer['call']) {
  return {
    head: (key) => call('head', key),
    snapshot: (key) => call('snapshot', key),
    tombstone: (key) => call('tombstone', key),
    receipt: (tenant, scope, key) => call('receipt', tenant, scope, key),
    value: (name) => call('value', name),
    usage: (tenant) => call('usage', tenant),
    log: (key, { onDamaged, ...range }) => report(onDamaged, call('log', !!onDamaged, key, range)),
    tenantLog: (tenant, { onDamaged, ...range }) => report(onDamaged, call('tenantLog', !!onDamaged, tenant, range)),
    documents: (tenant, { onDamaged, ...page }) => report(onDamaged, call('documents', !!onDamaged, tenant, page)),
    tenants: ({ onDamaged, ...page }) => report(onDamaged, call('tenants', !!onDamaged, page)),
    receipts: (tenant, { onDamaged, ...page }) => report(onDamaged, call('receipts', !!onDamaged, tenant, page)),
    values: (prefix, onDamaged) => report(onDamaged, call('values', !!onDamaged, prefix)),
  } satisfies Partial<Store>
}

async function report<T>(onDamaged: OnDamaged | undefined, listing: Promise<Listed<T>>): Promise<T> {
  const { found, damaged } = await listing
  for (const record of damaged) onDamaged?.(new DamagedRecordError(record))
  return found
}
