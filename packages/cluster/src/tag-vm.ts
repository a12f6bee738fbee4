import type { EditOptions } from '@joinery/node'
import { type Cluster, runningOf } from './cluster.ts'
import type { TagChanges, Vm } from './model/types.ts'
import { writeTags } from './view/vm-tags.ts'

/** Adds and removes tags of a machine, and keeps the others. Throws `CLUSTER_VM_UNKNOWN`, `CLUSTER_FIELD_INVALID`. */
export async function tagVm(cluster: Cluster, id: string, changes: TagChanges, options: EditOptions = {}): Promise<Vm> {
  return await writeTags(cluster, runningOf(cluster), id, changes, options)
}
