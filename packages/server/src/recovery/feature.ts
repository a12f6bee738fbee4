/** Repairs damaged documents, and recovers from clients what the store has lost. */
import type { BaseServiceOptions } from '../api/service-options.ts'
import type { Feature } from '../feature.ts'
import { ClientCopies } from './client-copies.ts'
import { DAMAGE, type DamageControl } from './control.ts'
import { DamagedDocuments } from './damaged-documents.ts'
import { DeviceRepairs } from './device-repairs.ts'
import { Rollbacks } from './rollbacks.ts'
import { isLeftOut } from './unnamed-documents.ts'

export const recoveryFeature: Feature<
  Pick<BaseServiceOptions, 'store' | 'storeId' | 'replayedAtMs'>,
  { readonly [DAMAGE]?: DamageControl }
> = {
  attach(parts, { store, storeId, replayedAtMs }) {
    const damage = new DamagedDocuments({ ...parts, store })
    const repairs = new DeviceRepairs(damage, { ...parts, actors: parts.loader.actors })
    const copies = new ClientCopies(parts)
    const rollbacks = new Rollbacks(parts, storeId)
    return {
      api: { [DAMAGE]: damage },
      losses: {
        standIn: (caller, wanted) => repairs.open(caller, wanted),
        denied: (opening) => copies.denied(opening),
        unmergeable: (opening) => copies.unmergeable(opening),
        compare: (opening) => copies.compare(opening),
        isLeftOut: (key, isCopy) => isLeftOut(parts.store, key, isCopy),
        hasAccessAt: (timeMicros) => replayedAtMs !== undefined && timeMicros <= replayedAtMs * 1000,
        shown: (...shown) => rollbacks.shown(...shown),
        wentBack: () => rollbacks.wentBack(),
      },
      afterDamagedRead: (error) => damage.noticed(error),
      sweep: () => void damage.sweep(),
      stop: damage.watch(),
      close: () => damage.sweep(),
    }
  },
}
