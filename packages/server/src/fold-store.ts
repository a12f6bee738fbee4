/** Compacts the history in a store that no server has open. */
import { type Actor, actorId, HybridClock, replicaId } from '@joinery/core'
import { requireFinished, type Store } from '@joinery/sync'
import type { Folded, FoldOptions } from './document-service.ts'
import { Compactor } from './documents/compactor.ts'
import { foldAll } from './documents/fold-all.ts'
import { serviceLimits } from './documents/limits.ts'
import { DocumentLoader } from './documents/loaded-document.ts'
import { Keeper } from './features/history/keeper.ts'
import { historyLimits } from './features/history/limits.ts'
import { Slots } from './features/history/slots.ts'

/** Compacts one document after the other. Throws errors of the store. */
export async function foldStore(
  store: Store,
  options: FoldOptions & { readonly nowMs: () => number },
): Promise<Folded> {
  await requireFinished(store)
  const { nowMs } = options
  // Documents are only read, so this actor makes no changes.
  const actor: Actor = { id: actorId(replicaId('compaction'), new Uint8Array(12)), clock: new HybridClock(nowMs) }
  const loader = new DocumentLoader(store, actor)
  const keptVersions = new Keeper({
    store,
    loader,
    nowMs,
    slots: new Slots({ store, nowMs }),
    limits: historyLimits,
    takesCheckpoints: false,
    hasRoom: async () => false,
    onWarning: (_, cause) => {
      throw cause
    },
  })
  const compactor = new Compactor({
    store,
    keptVersions,
    limits: serviceLimits,
    nowMs,
    onDone: () => {},
    onFailed: () => {},
    onWarning: undefined,
  })
  return foldAll({ store, compactor, keptVersions }, options).finally(() => compactor.finish())
}
