/** The store with a journal in front of its database. It queues the writes, and passes all other calls on. */
import type { OnDamaged, Store } from '@joinery/sync'
import { DamagedRecordError } from '@joinery/sync/internal/store'
import { admitCommit, admitDocument, admitReceipts, admitValue } from '../../common/admission.ts'
import { OpenCalls } from '../../common/open-calls.ts'
import { withStandIn } from '../../common/stand-in.ts'
import { type Structure, withStructure } from '../../common/structure.ts'
import { writeQueue } from '../../common/write-queue.ts'
import { storeFailure } from '../failure.ts'
import { defaultSqliteLimits } from '../limits.ts'
import type { SqliteStoreOptions } from '../options.ts'
import { type Database, onThisThread } from '../thread/database.ts'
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
  const open = new OpenCalls(async () => {
    await queue.drained()
    await writer.close()
  })
  const call: Writer['call'] = (name, ...args) => open.run(() => writer.call(name, ...args))
  async function submit<T>(admit: () => number, ...write: WriteCall): Promise<T> {
    open.requireOpen()
    return queue.submit(admit(), write)
  }
  async function scrub(): Promise<string | undefined> {
    const left = await writer.call('scrub')
    await queue.submit(0, ['eraseJournal'])
    return left
  }

  const store: Store = {
    ...readsOver(call),
    identity,
    lost: writer.lost,
    full: writer.full,
    commit: (commit) => submit(() => admitCommit(commit), 'commit', commit),
    importDocument: (document, how) => submit(() => admitDocument(document), 'importDocument', document, how),
    importReceipts: (receipts) => submit(() => admitReceipts(receipts), 'importReceipts', receipts),
    setValue: (name, value) => submit(() => admitValue(name, value), 'setValue', name, value),
    forget: (keys) => submit(() => 0, 'forget', keys),
    compact: (key, snapshot, keepAfter) => open.run(() => writer.compact(key, snapshot, keepAfter)),
    purgeReceipts: (nowMs) => call('purgeReceipts', nowMs),
    scrub: () => open.run(scrub),
    close: () => open.close(),
  }
  const structure: Structure = {
    headless: () => call('headless'),
    hasLowCounters: () => call('hasLowCounters'),
    raiseCounters: () => submit(() => 0, 'raiseCounters'),
    countUnchecked: () => call('countUnchecked'),
  }
  return withStructure(withStandIn(store, writer.fileWatch), structure, storeFailure)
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
