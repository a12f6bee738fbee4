import type { EditOptions } from '@joinery/node'
import type { Machines } from '../model/machines.ts'
import { changeTags, checkTags } from '../model/tags.ts'
import type { TagChanges, Vm } from '../model/types.ts'
import { requireFound } from '../require-found.ts'
import type { Records } from './records.ts'
import { ofExistingVm } from './vm-writes.ts'

/** Changes the tags of a machine that this node stores. */
export async function writeTags(
  cluster: Machines,
  { vms, wallMs }: { readonly vms: Records; readonly wallMs: () => number },
  id: string,
  changes: TagChanges,
  options: EditOptions,
): Promise<Vm> {
  const vm = requireFound('vm', id, cluster.getVm(id))
  if ([changes.add, changes.remove].every((tags) => checkTags(tags ?? [], cluster.limits).length === 0)) return vm
  const write = ofExistingVm(wallMs(), (row) => changeTags(row, changes, cluster.limits))
  await vms.edit([id], write, options)
  return requireFound('vm', id, cluster.getVm(id))
}
