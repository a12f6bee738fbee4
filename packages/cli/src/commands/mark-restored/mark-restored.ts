/** `joinery mark-restored`: assigns a new id to a store after a rollback that the store cannot detect itself. */
import { discardIdentity } from '@joinery/storage/internal/drivers'
import { formatStoreUrl } from '@joinery/storage/url'
import { openExisting } from '../../admin/existing-store.ts'
import { lastingStore } from '../../admin/stores.ts'
import { LOST_COUNTERS } from '../../data/restore-report.ts'
import { nodeRestoreAdvice } from '../../nodes/restore-advice.ts'
import type { StoreFlags } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'

const NEXT = `Start or restart all servers of this store.
If documents have files, run joinery claim-files: until then, no unused files are removed.
`

export async function markRestored(options: StoreFlags, { stdout, stderr }: Environment): Promise<void> {
  const url = lastingStore(options.store)
  const before = await openExisting(url)
  await discardIdentity(url).finally(() => before.close())
  const after = await openExisting(url)
  const nodeAdvice = await nodeRestoreAdvice(after).finally(() => after.close())
  const [previousStoreId, storeId] = [before.identity.storeId, after.identity.storeId]
  const text = `${formatStoreUrl(url)} now has the id ${storeId} instead of ${previousStoreId}`
  printLine(stdout, options.json ? { storeId, previousStoreId } : text)
  stderr.write(nodeAdvice ?? LOST_COUNTERS + NEXT)
}
