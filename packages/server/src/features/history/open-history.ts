/** Creates the history feature and wires up its parts. */

import type { ServiceParts } from '../../api/assemble.ts'
import { ExpirySweep } from '../../documents/expiry-sweep.ts'
import type { Attached } from '../../feature.ts'
import { Keeper } from './keeper.ts'
import { type HistoryLimits, historyLimits } from './limits.ts'
import { NamedVersions } from './named-versions.ts'
import { Slots } from './slots.ts'
import type { DocumentVersions } from './version-types.ts'

/** The feature that keeps named versions and checkpoints, and adds `versions` to the service. */
export type KeptHistory = Attached<{ readonly versions: DocumentVersions }>

export function openHistory(parts: ServiceParts, given: Partial<HistoryLimits> = {}): KeptHistory {
  const { store, loader, gate, permissions, previews, hooks, scheduler, nowMs, onWarning } = parts
  const limits = { ...historyLimits, ...given }
  const onResized = (tenant: string, bytes: number): void => {
    hooks.notify('afterResize', tenant, { documents: 0, bytes })
    if (bytes < 0) hooks.notify('afterCompaction', tenant)
  }
  const slots = new Slots({ store, nowMs, onResized })
  // Checkpoints are automatic and must not use space that edits need, so leave half of the quota free.
  const hasRoom = async (tenant: string, bytes: number): Promise<boolean> => {
    const limit = await hooks.beforeCommit(tenant, { documents: 0, bytes: Number.POSITIVE_INFINITY })
    return limit === undefined || !(await hooks.beforeCommit(tenant, { documents: 0, bytes: bytes + limit.max / 2 }))
  }
  const takesCheckpoints = parts.limits.historyVersionsMin > 0 && limits.checkpointKeptMs > 0
  const expiry = new ExpirySweep(parts, limits.checkpointKeptMs)
  const keeper = new Keeper({ store, slots, limits, nowMs, hasRoom, takesCheckpoints, expiry, onWarning })
  const sweep = (): void => {
    void keeper.sweep()
    cancel = scheduler.after(limits.versionSweepMs, sweep)
  }
  let cancel = scheduler.after(limits.versionSweepMs / 10, sweep)
  return {
    keptVersions: keeper,
    api: {
      versions: new NamedVersions({ store, loader, gate, permissions, previews, hooks, slots, keeper, limits, nowMs }),
    },
    stop: () => cancel(),
  }
}
