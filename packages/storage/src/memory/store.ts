import type { Store, StoreIdentity } from '@joinery/sync'
import { toStoreError } from '../common/failure.ts'
import { type ForgettingAdapter, forgettingStore } from '../common/forgetting-store.ts'
import { defaultQueueLimits } from '../common/limits.ts'
import { runWrite } from '../common/outcome.ts'
import { forget } from './forget.ts'
import type { Medium } from './medium.ts'
import { memoryReads } from './reads.ts'

/** Opens a store on a medium, which counts as open until the store is closed. */
export function storeOn(medium: Medium, identity: StoreIdentity, reads: typeof memoryReads = memoryReads): Store {
  medium.open = true
  const adapter: ForgettingAdapter<Medium, Medium> = {
    identity,
    reads,
    source: medium,
    flush: (writes) => writes.map((write) => runWrite(write, medium)),
    purge: async (nowMs) => medium.purgeReceipts(nowMs),
    forgetting: (keys) => ({ run: () => forget(medium, keys) }),
    // Deleted data leaves nothing on disk to scrub.
    scrub: async () => undefined,
    failure: toStoreError,
    release() {
      medium.open = false
    },
  }
  // Flush synchronously, because batching gains nothing in memory.
  return forgettingStore(adapter, { limits: { ...defaultQueueLimits, gatherMsMax: 0 }, schedule: (run) => run() })
}
