/** Remembers where a server keeps files, so that backups find them. */
import { filesPlace, hasFiles, setFilesPlace } from '@joinery/server'
import { type FilesUrl, filesBeside, formatFilesUrl, openFileStore, parseFilesUrl } from '@joinery/storage/files'
import type { StoreUrl } from '@joinery/storage/url'
import { DamagedRecordError, type Store } from '@joinery/sync'
import type { Logger } from 'pino'
import type { Environment } from './environment.ts'

interface ServedFiles extends Pick<Environment, 'variables'> {
  readonly url: StoreUrl
  readonly filesUrl: FilesUrl
  readonly logger: Pick<Logger, 'warn'>
}

/** Records the file location. Warns if files remain in the previous location, for example after a restore. */
export async function rememberFilesPlace(
  store: Store,
  { url, filesUrl, logger, variables }: ServedFiles,
): Promise<void> {
  const [usual, place] = [formatFilesUrl(filesBeside(url)), formatFilesUrl(filesUrl)]
  const before = await filesPlace(store).then(
    (known) => known ?? usual,
    (error: unknown) => {
      if (!(error instanceof DamagedRecordError)) throw error
      logger.warn({ to: place }, 'the record of where files are kept was damaged, and is written again')
    },
  )
  if (before === place) return
  if (before !== undefined && (await mayHaveFiles(before, variables))) {
    logger.warn({ from: before, to: place }, 'files were kept in another place: joinery copy-files copies them')
  }
  await setFilesPlace(store, place === usual ? undefined : place)
}

/** Returns true if the location contains files or cannot be read. */
export async function mayHaveFiles(place: string, variables: Environment['variables']): Promise<boolean> {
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
