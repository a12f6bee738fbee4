/** Decides which log has the latest changes of access, when stores have been restored or migrated from each other. */
import { existsSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { sha256 } from '../sha256.ts'
import { ServerStartError } from '../start-error.ts'
import { type LogContent, readHeader, readLog, requireOriginal, UnusableLogError, writeLog } from './log-file.ts'
import { isReservation } from './records.ts'
import type { AccessState, SourceLog } from './state.ts'

/**
 * Reads the log that a store or backup names, if it is certain to have the latest changes. Throws `UnusableLogError`.
 * @param own where the store that needs the log keeps it.
 * @param usedAtMs when the log's store was last known to be in use. What was made from it earlier was a rehearsal.
 */
export async function readCurrentLog(
  named: string,
  own: string | undefined,
  usedAtMs = 0,
): Promise<LogContent & { readonly path: string }> {
  await requireOriginal(named)
  const { records, continuation } = await readLog(named)
  if (continuation === undefined || continuation.atMs < usedAtMs)
    return { records, continuation: undefined, path: named }
  if (continuation.continuedIn === own && own !== named) return readCurrentLog(own, own)
  throw new UnusableLogError(`${named} was continued in ${continuation.continuedIn}`)
}

export function isOriginal(log: string): Promise<boolean> {
  return requireOriginal(log).then(
    () => true,
    (error: unknown) => (error instanceof UnusableLogError ? false : Promise.reject(error)),
  )
}

/** Returns the log of which this one is a mere copy, because its own store has never changed access. */
export async function sourceOf(log: string): Promise<string | undefined> {
  const source = (await readHeader(log)).from.find((other) => basename(other) === basename(log))
  return source !== undefined && (await isOriginal(source)) ? source : undefined
}

export const asSource = (log: string, { records }: LogContent): SourceLog => ({
  log,
  digest: sha256('base64url', JSON.stringify(records.filter((record) => !isReservation(record)))),
})

export const isUnused = ({ isUnused, applied }: AccessState): boolean => isUnused ?? applied === undefined

/**
 * Copies the changes that a store's source has made since into the store's log, and returns the new source. Throws if
 * the store has changes of its own, because nothing tells which of the two is in service.
 */
export async function followSource(state: AccessState): Promise<SourceLog | undefined> {
  const { log, source } = state
  if (log === undefined || source === undefined || !(await isOriginal(source.log))) return source
  const { records } = await readLog(source.log)
  const content = { records, continuation: undefined }
  const latest = asSource(source.log, content)
  if (!isUnused(state) || (await sourceOf(log)) === undefined) {
    if (latest.digest === source.digest) return source
    const folder = dirname(source.log)
    throw new ServerStartError(
      'START_STORE_SUPERSEDED',
      `this store lacks later changes of access in ${folder}: restore or migrate into a new store again`,
      `If the store of ${folder} is retired and those changes do not matter, remove that folder instead.`,
    )
  }
  await writeLog(log, content, [source.log])
  return latest
}

/** Throws if a log has been continued in one that still exists. Only the operator knows if that was a rehearsal. */
export function requireNoSuccessor({ continuation }: LogContent): void {
  if (continuation === undefined || !existsSync(continuation.continuedIn)) return
  const folder = dirname(continuation.continuedIn)
  throw new ServerStartError(
    'START_STORE_SUPERSEDED',
    `this store lacks the changes of access in ${folder}: back it up, and restore it with --access-log ${folder}`,
    `If that store was only a rehearsal, remove ${folder} instead.`,
  )
}

/** The refusal to use a copy of a store without its log. Only the operator knows whether the copy is the latest. */
export function outdatedCopyError(cause: UnusableLogError): ServerStartError {
  const error = new ServerStartError(
    'START_STORE_SUPERSEDED',
    'this store is a copy without its access log: run joinery mark-restored, with --as-of-backup if it is the latest copy',
    `Pass the store as --store. Without --as-of-backup, the command closes all documents and revokes all keys and tokens, because ${cause.message}.`,
  )
  return Object.assign(error, { cause })
}
