/** Opens a server's file store, and records its location so that backups find it. */
import { type FilesUrl, openFileStore, parseFilesUrl } from '@joinery/storage/files'
import { DamagedRecordError, type FileStore, type Store } from '@joinery/sync'
import type { Logger } from 'pino'
import { filesPlace, setFilesPlace, UNKNOWN_FILES_PLACE } from './place.ts'
import { hasFiles } from './saved-files.ts'

export type Variables = Readonly<Record<string, string | undefined>>

/** Throws for a bucket or database that cannot be used. Creates a missing PostgreSQL schema, which even reads need. */
export async function openServedFiles(url: FilesUrl, variables?: Variables): Promise<FileStore> {
  const files = await openFileStore(url, variables)
  try {
    await files.prepare?.()
    return files
  } catch (error) {
    await files.close()
    throw error
  }
}

interface ServedPlace {
  readonly place: string
  /** The default location, next to the store. Undefined if the store has no URL. */
  readonly usual: string | undefined
  readonly logger: Pick<Logger, 'warn'>
  readonly variables: Variables | undefined
}

/** Records the file location. Warns if files remain in the previous location, for example after a restore. */
export async function rememberFilesPlace(
  store: Store,
  { place, usual, logger, variables }: ServedPlace,
): Promise<void> {
  const before = await filesPlace(store).then(
    (known) => known ?? usual,
    (error: unknown) => {
      if (!(error instanceof DamagedRecordError)) throw error
      logger.warn({ to: place }, 'the record of the file location is damaged; rewriting it')
    },
  )
  if (before === place) return
  if (before === UNKNOWN_FILES_PLACE) {
    logger.warn({ to: place }, "the application's own FileStore is no longer used: any files in it are not served")
  } else if (before !== undefined && (await mayHaveFiles(before, variables))) {
    logger.warn({ from: before, to: place }, 'files remain in the old location; joinery copy-files copies them')
  }
  await setFilesPlace(store, place === usual ? undefined : place)
}

/** Returns true if the location contains files or cannot be read. */
export async function mayHaveFiles(place: string, variables?: Variables): Promise<boolean> {
  try {
    const files = await openFileStore(parseFilesUrl(place), variables)
    try {
      return await hasFiles(files, {})
    } finally {
      await files.close()
    }
  } catch {
    // Assume that an unreadable location has files, so that callers report it.
    return true
  }
}
