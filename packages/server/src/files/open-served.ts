/** Opens the place in which a server keeps files. */
import { type FilesUrl, openFileStore } from '@joinery/storage/files'
import type { FileStore } from '@joinery/sync'

/** Creates a missing schema, which cannot even be read. A missing bucket is left for the server to report. */
export async function openServedFiles(
  url: FilesUrl,
  variables?: Readonly<Record<string, string | undefined>>,
): Promise<FileStore> {
  const files = await openFileStore(url, variables)
  if (url.kind !== 'postgres') return files
  await files.prepare?.().catch(() => {
    // Documents are served all the same. The check at the start logs the place, and each upload tries again.
  })
  return files
}
