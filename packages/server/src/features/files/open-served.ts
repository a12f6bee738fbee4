/** Opens a server's file store. */
import { type FilesUrl, openFileStore } from '@joinery/storage/files'
import type { FileStore } from '@joinery/sync'

/** Creates a missing PostgreSQL schema, which even reads need. A missing bucket is left to the startup check. */
export async function openServedFiles(
  url: FilesUrl,
  variables?: Readonly<Record<string, string | undefined>>,
): Promise<FileStore> {
  const files = await openFileStore(url, variables)
  if (url.kind !== 'postgres') return files
  await files.prepare?.().catch(() => {
    // Documents can still be served. The startup check logs the problem, and each upload retries.
  })
  return files
}
