import { HybridClock } from '@joinery/core'
import { requireFinished } from '@joinery/sync'
import { PastLoader } from '../documents/loaded-document.ts'
import { keepExported } from '../features/history/exported-versions.ts'
import { offlineKeeper } from '../features/history/offline-keeper.ts'
import { openLimitAdmin } from '../features/quotas/open-quotas.ts'
import { foldStore } from '../fold-store.ts'
import { type KeyRingOptions, openKeyRing } from '../keys.ts'
import { acceptLoss } from '../recovery/verify.ts'
import type { Admin } from './admin.ts'
import { type InspectOptions, inspectStore } from './inspect-store.ts'

/** Administers a store that no server has open, or that servers can share. */
export function storeAdmin(options: InspectOptions & Pick<KeyRingOptions, 'random'>): Admin {
  const { store, random, nowMs } = options
  // Settings are loaded on demand, so that a store whose settings are damaged can be backed up.
  const keys = () => requireFinished(store).then(() => openKeyRing({ store, random, now: nowMs }))
  const limits = () => requireFinished(store).then(() => openLimitAdmin(options))
  return {
    ...inspectStore({ ...options, repairer: { acceptLoss: (key) => acceptLoss(store, key, nowMs()) } }),
    keys: {
      create: async (key) => (await keys()).create(key),
      list: async (tenant) => (await keys()).list(tenant),
      revoke: async (id) => (await keys()).revoke(id),
    },
    limits: {
      list: async () => (await limits()).list(),
      set: async (change) => (await limits()).set(change),
      show: async (tenant) => (await limits()).show(tenant),
    },
    compact: ({ signal, ...folding }) => foldStore(store, { ...folding, ...(signal && { signal }), nowMs }),
    async keepExported(state) {
      const quota = await (await limits()).show(state.tenant)
      const hasRoom = async (_: string, bytes: number) =>
        (quota.used.bytes ?? 0) + bytes <= (quota.limits.bytes ?? Number.POSITIVE_INFINITY) / 2
      const keeper = offlineKeeper(store, { nowMs, hasRoom, takesCheckpoints: true })
      return keepExported(keeper, new PastLoader(store, new HybridClock(nowMs)), state)
    },
  }
}
