/** Decides which log has the latest changes of access, when stores have been restored or migrated from each other. */
import { existsSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { ServerStartError } from '../start-error.ts'
import { type LogContent, readHeader, readLog, requireOriginal, UnusableLogError } from './log-file.ts'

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
