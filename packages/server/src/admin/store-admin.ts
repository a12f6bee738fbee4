import { requireFinished } from '@joinery/sync'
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
  }
}
