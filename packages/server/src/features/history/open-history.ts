/** Creates the history feature and wires up its parts. */
import type { HistoryFeature, HistoryParts } from '../../api/history-feature.ts'
import { Keeper } from './keeper.ts'
import { type HistoryLimits, historyLimits } from './limits.ts'
import { NamedVersions } from './named-versions.ts'
import { Slots } from './slots.ts'

export function openHistory(parts: HistoryParts, given: Partial<HistoryLimits> = {}): HistoryFeature {
  const { store, loader, gate, permissions, previews, quotas, scheduler, nowMs, onWarning } = parts
  const limits = { ...historyLimits, ...given }
  const onResized = (tenant: string, bytes: number): void => {
    quotas?.stored(tenant, { documents: 0, bytes })
    if (bytes < 0) quotas?.compacted(tenant)
  }
  const slots = new Slots({ store, nowMs, onResized })
  // Checkpoints are automatic and must not use space that edits need, so leave half of the quota free.
  const hasRoom = async (tenant: string, bytes: number): Promise<boolean> => {
    const limit = await quotas?.excess(tenant, { documents: 0, bytes: Number.POSITIVE_INFINITY })
    return limit === undefined || !(await quotas?.excess(tenant, { documents: 0, bytes: bytes + limit.max / 2 }))
  }
  const takesCheckpoints = parts.limits.historyVersionsMin > 0 && limits.checkpointKeptMs > 0
  const keeper = new Keeper({ store, slots, limits, nowMs, hasRoom, takesCheckpoints, onWarning })
  const sweep = (): void => {
    void keeper.sweep()
    cancel = scheduler.after(limits.versionSweepMs, sweep)
  }
  let cancel = scheduler.after(limits.versionSweepMs / 10, sweep)
  return {
    keptVersions: keeper,
    versions: new NamedVersions({ store, loader, gate, permissions, previews, quotas, slots, keeper, limits, nowMs }),
    stop: () => cancel(),
  }
}
