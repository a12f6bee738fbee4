/** `joinery mark-restored`: assigns a new id to a store that was copied or rolled back, and settles its access. */
import { restoreAccessInPlace } from '@joinery/server/internal'
import { discardIdentity } from '@joinery/storage/internal/drivers'
import { formatStoreUrl } from '@joinery/storage/url'
import { openExisting, withStore } from '../../admin/existing-store.ts'
import { lastingStore } from '../../admin/stores.ts'
import { accessReport, LOST_COUNTERS } from '../../data/restore-report.ts'
import { nodeRestoreAdvice } from '../../nodes/restore-advice.ts'
import type { StoreFlags } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'

const NEXT = `Start or restart all servers of this store.
If documents have files, run joinery claim-files: until then, no unused files are removed.
`

export interface MarkRestoredFlags extends StoreFlags {
  readonly asOfBackup?: boolean
}

export async function markRestored(options: MarkRestoredFlags, { stdout, stderr, nowMs }: Environment): Promise<void> {
  const url = lastingStore(options.store)
  const before = await openExisting(url)
  await discardIdentity(url).finally(() => before.close())
  const after = await openExisting(url)
  const nodeAdvice = await nodeRestoreAdvice(after).finally(() => after.close())
  const onWarning = (message: string): void => void stderr.write(`Warning: ${message}.\n`)
  const { asOfBackup } = options
  const access =
    'path' in url &&
    (await withStore(openExisting(url), (store) =>
      restoreAccessInPlace(store, { path: url.path, nowMs, onWarning, asOfBackup }),
    ))
  const [previousStoreId, storeId] = [before.identity.storeId, after.identity.storeId]
  const text = `${formatStoreUrl(url)} now has the id ${storeId} instead of ${previousStoreId}`
  printLine(stdout, options.json ? { storeId, previousStoreId } : text)
  if (access) stderr.write(`${accessReport(access)}Make a new backup, because the store has a new access log.\n`)
  stderr.write(nodeAdvice ?? LOST_COUNTERS + NEXT)
}
