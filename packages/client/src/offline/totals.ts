/** Counts the copies and pinned files on the device, without a connection and without writing. */
import type { RefreshOptions } from './copies.ts'
import { PinnedFiles } from './pinned-files.ts'
import { readCopy, storedIds } from './stored-copy.ts'
import type { OfflineStatus } from './types.ts'

export async function totalsOf(options: RefreshOptions): Promise<Pick<OfflineStatus, 'documents' | 'bytes'>> {
  const { client, context, settings, catalog, signal } = options
  const totals = { documents: 0, bytes: await new PinnedFiles(client, context).bytes() }
  for (const id of await storedIds(context, settings)) {
    signal.throwIfAborted()
    const { copy, bytes = 0, error } = catalog.entry(id)
    if (!copy && error) continue
    const size = copy ? bytes : (await readCopy(context, id)).bytes
    if (size > 0) totals.documents += 1
    totals.bytes += size
  }
  return totals
}
