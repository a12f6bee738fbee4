/** Compacts the history in a store that no server has open. */
import { requireFinished, type Store } from '@joinery/sync'
import type { Folded, FoldOptions } from './base-service.ts'
import { SnapshotThread } from './compaction/snapshot-thread.ts'
import { Compactor } from './documents/compactor.ts'
import { foldAll } from './documents/fold-all.ts'
import { serviceLimits } from './documents/limits.ts'
import { offlineKeeper } from './features/history/offline-keeper.ts'
import { tenantsWithWebhooks } from './features/webhooks/webhook-book.ts'

/** Compacts the documents one at a time. Store errors are propagated. */
export async function foldStore(
  store: Store,
  options: FoldOptions & { readonly nowMs: () => number },
): Promise<Folded> {
  await requireFinished(store)
  const { nowMs } = options
  const keptVersions = offlineKeeper(store, { nowMs, takesCheckpoints: false, hasRoom: async () => false })
  const compactor = new Compactor({
    store,
    keptVersions,
    limits: serviceLimits,
    nowMs,
    snapshotBuilder: new SnapshotThread(undefined),
    onDone: () => {},
    onFailed: () => {},
    onWarning: undefined,
  })
  const hooks = { keptVersions, followedLogs: () => tenantsWithWebhooks(store) }
  return foldAll({ store, compactor, hooks }, options).finally(() => compactor.finish())
}
