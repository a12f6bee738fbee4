/** Keeps documents loadable, for a server with little memory that is the only writer of its store. */
import type { Store } from '@joinery/sync'
import { ServerError } from '../../errors.ts'
import type { Feature } from '../../feature.ts'
import { boundsOf } from './bounds.ts'
import { StoredSizeGuard } from './guard.ts'
import { Ledgers } from './ledgers.ts'

/** A request is weighed only after it was applied, and each of its values can take a kilobyte until then. */
const BODY_VALUES_MAX = 50_000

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

/** Refuses request bodies with too many JSON values. */
export const bodySizeFeature: Feature = {
  attach: () => undefined,
  http: () => ({
    afterBody(_caller, body) {
      const values = countValues(body)
      if (values <= BODY_VALUES_MAX) return
      throw new ServerError('BODY_TOO_LARGE', `expected at most ${BODY_VALUES_MAX} JSON values, got ${values}`)
    },
  }),
}

function countValues(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 1
  return Object.values(value).reduce<number>((sum, member) => sum + countValues(member), 1)
}
