/** Opens the access log beside a store, and records every change of access there before the store has it. */
import { randomBytes } from 'node:crypto'
import { mkdir, realpath, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { type Commit, type LogEntry, requireFinished, type Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { overriding, unlessDamaged } from '../documents/watched-store.ts'
import { kindOf } from '../values/setting-kinds.ts'
import { followSource, isOriginal, isUnused, outdatedCopyError, readCurrentLog, requireNoSuccessor } from './lineage.ts'
import {
  identityOf,
  type LogContent,
  LogWriter,
  type LogWriterOptions,
  markContinued,
  UnusableLogError,
  writeLog,
} from './log-file.ts'
import { type AccessRecord, isSameSharing, recordOf, sharingOf } from './records.ts'
import { replay } from './replay.ts'
import { type AccessState, LOGGED, readAccessState, writeAccessState } from './state.ts'
import { withdrawInvitations } from './unknown-access.ts'

export interface LoggedStoreOptions extends Omit<LogWriterOptions, 'path'> {
  /** The path of the store. */
  readonly path: string
}

export const EMPTY_LOG: LogContent = { records: [], continuation: undefined }

/**
 * Returns the path of a log in the folder beside a store. The folder can have several, so that a new store at the same
 * path neither replays nor overwrites the log of an earlier one.
 * @param like a log whose name to keep. Without it, the name is new.
 */
export async function logBeside(storePath: string, like?: string): Promise<string> {
  const folder = `${storePath}.access`
  await mkdir(folder, { recursive: true, mode: 0o700 })
  return join(await realpath(folder), like === undefined ? `${randomBytes(12).toString('hex')}.log` : basename(like))
}

/**
 * Prepares a store for a server: applies what its log has and it lacks, as after a crash or if an earlier copy was put
 * back, or else starts a new log. Throws `ServerStartError` for a copy whose log is unusable. Closing the result closes
 * the log and the store.
 */
export async function withAccessLog(store: Store, options: LoggedStoreOptions): Promise<Store> {
  const { nowMs, onWarning } = options
  await requireFinished(store)
  const state = await readAccessState(store)
  const hasNewId = state !== undefined && state.storeId !== store.identity.storeId
  const storeFile = identityOf(await stat(options.path, { bigint: true }))
  const isCopy = hasNewId || (state?.storeFile ?? storeFile) !== storeFile
  let source = state?.source
  const follow = async () => {
    source = state && (await followSource(state))
    return continuedLog(state, options)
  }
  const found = await follow().catch((error: unknown) => {
    if (!(error instanceof UnusableLogError)) throw error
    if (isCopy) throw outdatedCopyError(error)
    onWarning(`${error.message}: starting a new access log, so make a new backup`, error)
    return undefined
  })
  if (found === undefined && hasNewId) await withdrawInvitations(store)
  const log = found?.log ?? (await newLog(state, options))
  if (log === undefined) return store
  const [writer, content] = found?.opened ?? (await LogWriter.open({ ...options, path: log }, undefined))
  const replayedAtMs = found && (hasNewId || source !== state?.source ? nowMs() : state?.replayedAtMs)
  // A store that has taken the path of its source continues that log.
  if (found === undefined || source?.log === log) source = undefined
  const noteApplied = async (flags?: Pick<AccessState, 'isStopped' | 'isUnused'>) =>
    writeAccessState(store, { storeFile, log, applied: await writer.place(), replayedAtMs, source, ...flags })
  try {
    if (state?.isStopped) requireNoSuccessor(content)
    await replay(store, content.records, { nowMs, begins: true })
    await noteApplied()
  } catch (error) {
    await writer.close()
    throw error
  }
  return recording(store, writer, async (hasChanged) => {
    if ((await writer.place()) === undefined) return
    const flags = { isStopped: true, isUnused: state !== undefined && isUnused(state) && !hasChanged }
    // If the store has failed, the next start applies the same records again.
    await noteApplied(flags).catch((cause: unknown) =>
      onWarning('the end of the access log could not be stored', cause),
    )
  })
}

/** Returns undefined if the disk is full, because the server must start so that somebody can make room. */
async function newLog(state: AccessState | undefined, { path, onWarning }: LoggedStoreOptions) {
  try {
    const log = await logBeside(path)
    await writeLog(log, EMPTY_LOG, state?.log === undefined ? [] : [state.log])
    return log
  } catch (error) {
    if (!['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    onWarning('there is no room for the access log: make room, restart the server, and make a new backup', error)
    return undefined
  }
}

/** For a store that is served without knowing its path. A log that it had before will lack its changes. */
export async function withoutAccessLog(store: Store, atMs: number): Promise<Store> {
  const state = await readAccessState(store)
  if (state?.log === undefined) return store
  if (state.storeId !== store.identity.storeId)
    throw outdatedCopyError(new UnusableLogError('a store that is passed as an object cannot use its access log'))
  await markContinued(state.log, { continuedIn: 'a server without an access log', atMs })
  return store
}

/** Opens the log that a store names. If the store has been copied to this path, it gets a copy of that log. */
async function continuedLog(state: AccessState | undefined, options: LoggedStoreOptions) {
  if (state?.log === undefined) return undefined
  const log = await logBeside(options.path, state.log)
  // A store that was moved together with its log needs no copy.
  if (log !== state.log && (await isOriginal(state.log))) {
    const current = await readCurrentLog(state.log, log)
    if (current.path !== log) await writeLog(log, current, [state.log])
  }
  return { log, opened: await LogWriter.open({ ...options, path: log }, state.applied) }
}

/** Like `withAccessLog`, for a command that changes a store. It applies nothing, and starts no log. */
export async function withExistingAccessLog(store: Store, options: LoggedStoreOptions): Promise<Store> {
  try {
    const found = await continuedLog(await readAccessState(store), options)
    return found === undefined ? store : recording(store, found.opened[0], async () => {})
  } catch (error) {
    // The next server starts a new log and says so, or refuses to start.
    if (error instanceof UnusableLogError) return store
    throw error
  }
}

function recording(store: Store, writer: LogWriter, beforeClose: (hasChanged: boolean) => Promise<void>): Store {
  let hasChanged = false
  /** If the write fails, records what the store has instead, so that no replay carries it out later. */
  const ahead = async <A>(record: AccessRecord, write: () => Promise<A>, read: () => Promise<AccessRecord>) => {
    await writer.append(record)
    try {
      return await write()
    } catch (error) {
      const actual = await read().catch(() => {
        // If the store cannot even be read, the outcome is unknown, and the next start completes the write.
      })
      if (actual) await writer.append(actual)
      throw error
    }
  }
  const commit = async (given: Commit): Promise<readonly LogEntry[]> => {
    const { key, kind, incarnation } = given
    if (kind === 'begin') {
      const entries = await store.commit(given)
      const record = recordOf({ key, incarnation, deleted: false, attributes: given.attributes as string })
      // Otherwise a replay would end with the deletion before it, and devices could not bring the document back.
      if (given.expectedVersion > 0) await writer.append(record)
      // Without an owner, nobody could bring back a document that a replay has begun.
      else if (Object.values(record.sharing.access ?? {}).includes('owner')) writer.reserve(record)
      return entries
    }
    const head = await unlessDamaged(store.head(key))
    if (head?.version !== given.expectedVersion || head.deleted) return store.commit(given)
    const deleted = kind === 'end'
    const next = deleted ? { ...head, deleted } : { ...head, attributes: given.attributes as string }
    if (!deleted && isSameSharing(sharingOf(head), sharingOf(next))) return store.commit(given)
    const read = async () => recordOf((await store.head(key)) ?? head)
    return ahead(recordOf(next), () => store.commit(given), read)
  }
  const methods: Partial<Store> = {
    commit(given) {
      hasChanged ||= given.entries.length > 0
      return mayChangeAccess(given) ? commit(given) : store.commit(given)
    },
    setValue(name, value) {
      const kind = kindOf(name)
      // A sign-out is removed only when it has expired.
      if (!kind?.isGuarded || (value === undefined && kind.expiresAtMs)) return store.setValue(name, value)
      const read = async () => ({ name, value: await store.value(name) })
      return ahead({ name, value }, () => store.setValue(name, value), read)
    },
    async scrub() {
      await writer.compact()
      return store.scrub?.()
    },
    async close() {
      await beforeClose(hasChanged)
      await writer.close().finally(() => store.close())
    },
  }
  return overriding(store, Object.assign(methods, { [LOGGED]: true }))
}

/** Every change of access has an entry. */
function mayChangeAccess({ key, kind, attributes, entries }: Commit): boolean {
  const isDescribed = attributes !== undefined && entries.length > 0
  return (kind === 'end' || isDescribed) && !isCompanionTenant(key.tenant)
}
