/** Keeps documents loadable, for a server with little memory that is the only writer of its store. */
import type { Store } from '@joinery/sync'
import type { Feature } from '../../feature.ts'
import { boundsOf } from './bounds.ts'
import { StoredSizeGuard } from './guard.ts'
import { Ledgers } from './ledgers.ts'

/** Returns the feature, and the store that its service must use. */
export function guardLoads(store: Store, documentBytesMax: number): { store: Store; feature: Feature } {
  const bounds = boundsOf(documentBytesMax)
  const ledgers = new Ledgers(store, bounds)
  const attach: Feature['attach'] = (parts) => {
    const loadGuard = new StoredSizeGuard(parts, ledgers, bounds)
    return {
      loadGuard,
      afterAttempt: (key) => loadGuard.afterAttempt(key),
      afterRepair: ({ key }) => ledgers.forget(key),
    }
  }
  return { store: ledgers.store, feature: { attach } }
}
