/** Kept versions of a store that a command has opened. */
import type { Store } from '@joinery/sync'
import { Keeper, type KeeperOptions } from './keeper.ts'
import { historyLimits } from './limits.ts'
import { Slots } from './slots.ts'

/** Returns a keeper with the default limits, which throws instead of warning. */
export function offlineKeeper(
  store: Store,
  options: Pick<KeeperOptions, 'nowMs' | 'takesCheckpoints' | 'hasRoom'>,
): Keeper {
  return new Keeper({
    ...options,
    store,
    slots: new Slots({ store, nowMs: options.nowMs }),
    limits: historyLimits,
    onWarning: (_, cause) => {
      throw cause
    },
  })
}
