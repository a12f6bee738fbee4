import type { EditOptions } from '@joinery/node'
import { type Cluster, runningOf } from './cluster.ts'
import { changeTags, checkTags } from './model/tags.ts'
import type { TagChanges, Vm } from './model/types.ts'
import { requireFound } from './require-found.ts'
import { ofExistingVm } from './view/vm-writes.ts'

/** Adds and removes tags of a machine, and keeps the others. Throws `CLUSTER_VM_UNKNOWN`, `CLUSTER_FIELD_INVALID`. */
export async function tagVm(cluster: Cluster, id: string, changes: TagChanges, options: EditOptions = {}): Promise<Vm> {
  const { vms, wallMs } = runningOf(cluster)
  const vm = requireFound('vm', id, cluster.getVm(id))
  if ([changes.add, changes.remove].every((tags) => checkTags(tags ?? [], cluster.limits).length === 0)) return vm
  const write = ofExistingVm(wallMs(), (row) => changeTags(row, changes, cluster.limits))
  await vms.edit([id], write, options)
  return requireFound('vm', id, cluster.getVm(id))
}
