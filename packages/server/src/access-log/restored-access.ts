/** Gives a store that was restored, migrated or copied the access of today, or else closes it. */
import { basename, join } from 'node:path'
import type { ArchiveHeader } from '@joinery/storage/archive'
import type { Store } from '@joinery/sync'
import { tenantOfSetting } from '../admin/backup-settings.ts'
import { asSource, outdatedCopyError, readCurrentLog, sourceOf } from './lineage.ts'
import { type LogContent, markContinued, readLog, UnusableLogError, writeLog } from './log-file.ts'
import { EMPTY_LOG, type LoggedStoreOptions, logBeside, withAccessLog } from './logged-store.ts'
import type { AccessRecord } from './records.ts'
import { type Replayed, replay } from './replay.ts'
import { readAccessState, writeAccessState } from './state.ts'
import { type ClosedAccess, closeAccess } from './unknown-access.ts'

export type RestoredAccess =
  | { readonly type: 'replayed'; readonly replayed: Replayed }
  /** `reason` says why no log could be used. */
  | { readonly type: 'closed'; readonly closed: ClosedAccess; readonly reason: string }
  | { readonly type: 'as-of-backup' }

export interface Filled {
  readonly store: Store
  /** Undefined if the store is not in the file system, and so has no log. */
  readonly path: string | undefined
  readonly nowMs: () => number
}

export interface AccessChoice {
  /** The folder that has the logs now. The operator vouches for them. */
  readonly accessLog?: string | undefined
  /** Leaves keys, roles, invitations and deleted documents as they are in the backup. */
  readonly asOfBackup?: boolean | undefined
}

type Backup = Pick<ArchiveHeader, 'accessLog' | 'madeAt'>

const logsOf = (backups: readonly Backup[]): string[] => backups.flatMap(({ accessLog }) => accessLog || [])

/** Throws `UnusableLogError` unless the folder that the operator has named has the log of each backup. */
export async function requireNamedLogs(backups: readonly Backup[], { accessLog }: AccessChoice): Promise<void> {
  if (accessLog !== undefined) for (const backup of backups) await logOf(backup, undefined, { accessLog })
}

async function logOf({ accessLog: named, madeAt }: Backup, storePath: string | undefined, { accessLog }: AccessChoice) {
  if (!named) throw new UnusableLogError('the server kept no access log')
  if (accessLog === undefined)
    return readCurrentLog(named, storePath && (await logBeside(storePath, named)), Date.parse(madeAt))
  const given = join(accessLog, basename(named))
  const path = (await sourceOf(given)) ?? given
  return { ...(await readLog(path)), path }
}

export async function restoreAccess(
  filled: Filled,
  {
    backups,
    tenant,
    ...choice
  }: AccessChoice & { readonly backups: readonly Backup[]; readonly tenant: string | undefined },
): Promise<RestoredAccess> {
  const { store, nowMs } = filled
  // Backups of nodes and of earlier releases say nothing, and their stores get a log when a server opens them.
  if (backups.every(({ accessLog }) => accessLog === undefined)) return { type: 'as-of-backup' }
  // Tenants move to Durable Objects one at a time, and the log must serve each of them.
  const earlier = (logs: readonly string[]) => (tenant !== undefined && filled.path === undefined ? [] : logs)
  if (choice.asOfBackup) {
    await startLog(filled, { content: EMPTY_LOG, from: earlier(logsOf(backups)) })
    return { type: 'as-of-backup' }
  }
  const logs = await Promise.all(backups.map((backup) => logOf(backup, filled.path, choice))).catch((error: unknown) =>
    error instanceof UnusableLogError ? error : Promise.reject(error),
  )
  if (logs instanceof UnusableLogError) {
    const closed = await closeAccess(store, nowMs())
    await startLog(filled, { content: EMPTY_LOG, from: earlier(logsOf(backups)) })
    return { type: 'closed', closed, reason: logs.message }
  }
  const records = logs.flatMap((log) => log.records).filter((record) => tenant === undefined || isOf(tenant, record))
  const replayed = await replayInto(filled, records)
  const from = logs.map(({ path }) => path)
  // A log under the same name serves the earlier backups too, so it must have all of their tenants.
  const like = from.length === 1 && tenant === undefined ? from[0] : undefined
  await startLog(filled, { content: { ...EMPTY_LOG, records }, from: earlier(from), like, replayedAtMs: nowMs() })
  return { type: 'replayed', replayed }
}

/**
 * An interrupted copy cannot be resumed once it has additional documents. So the first server begins them, if it can.
 */
function replayInto({ store, path, nowMs }: Filled, records: readonly AccessRecord[]): Promise<Replayed> {
  return replay(store, records, { nowMs, begins: path === undefined })
}

function isOf(tenant: string, record: AccessRecord): boolean {
  if ('key' in record) return record.key.tenant === tenant
  return record.value === undefined || (tenantOfSetting(record.name, record.value) ?? tenant) === tenant
}

/**
 * Settles the access of a store that has just been given a new id. If its log is usable, replays it as a server would,
 * closes the store, and returns undefined. Otherwise the result is that of a restore without a log.
 */
export async function restoreAccessInPlace(
  store: Store,
  { asOfBackup, ...options }: LoggedStoreOptions & Pick<AccessChoice, 'asOfBackup'>,
): Promise<RestoredAccess | undefined> {
  const { log } = (await readAccessState(store)) ?? {}
  if (log === undefined) return undefined
  const unusable = await withAccessLog(store, options).then(
    (logged) => logged.close(),
    (error: Error) => (error.cause instanceof UnusableLogError ? error.cause : Promise.reject(error)),
  )
  if (!unusable) return undefined
  const closed = asOfBackup ? undefined : await closeAccess(store, options.nowMs())
  await startLog({ ...options, store }, { content: EMPTY_LOG, from: [log] })
  return closed ? { type: 'closed', closed, reason: unusable.message } : { type: 'as-of-backup' }
}

/** Throws `ServerStartError` if a store is a copy without its log. A migration would hide that from the server. */
export async function requireKnownAccess(store: Store, nowMs: number): Promise<void> {
  const state = await readAccessState(store)
  if (state?.log === undefined || state.storeId === store.identity.storeId) return
  await readCurrentLog(state.log, undefined, nowMs).catch((error: unknown) => {
    throw error instanceof UnusableLogError ? outdatedCopyError(error) : error
  })
}

/** Takes a store's log along to the store that replaces it. */
export async function migrateAccess(source: Store, filled: Filled): Promise<void> {
  const state = await readAccessState(source)
  if (state === undefined) return
  const now = { accessLog: state.log, madeAt: new Date(filled.nowMs()).toISOString() }
  const log = await logOf(now, filled.path, {}).catch((error: unknown) =>
    error instanceof UnusableLogError ? undefined : Promise.reject(error),
  )
  // The source lacks records only if it was put back, and no server has opened it since.
  if (log !== undefined) await replayInto(filled, log.records)
  await startLog(filled, { content: log ?? EMPTY_LOG, from: logsOf([now]), like: log?.path })
}

interface Start {
  readonly content: LogContent
  /** The logs of the stores that this one comes from. */
  readonly from: readonly string[]
  readonly like?: string | undefined
  readonly replayedAtMs?: number
}

async function startLog({ store, path, nowMs }: Filled, { content, from, like, replayedAtMs }: Start): Promise<void> {
  const log = path === undefined ? undefined : await logBeside(path, like)
  const others = from.filter((other) => other !== log)
  if (log !== undefined) await writeLog(log, content, others)
  else
    for (const other of others)
      await markContinued(other, { continuedIn: 'a database without an access log', atMs: nowMs() })
  const source = log !== undefined && like !== undefined && like !== log ? asSource(like, content) : undefined
  await writeAccessState(store, { log, replayedAtMs, source })
}
