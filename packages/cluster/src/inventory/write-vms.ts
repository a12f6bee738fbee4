/** Writes the machines of an inventory, on a node that stores them. */
import type { EditOptions } from '@joinery/node'
import { vmFields } from '../model/checks.ts'
import type { Machines } from '../model/machines.ts'
import { type AssignmentSources, assign } from '../view/assignments.ts'
import { writeVms } from '../view/vm-writes.ts'
import { recordLimits } from './check.ts'
import { type ClusterRecord, ownFields, withRemovals } from './records.ts'

/** The nodes need not be known: an export can name one that was removed, and others may not have joined yet. */
export async function writeVmRecords(
  cluster: Machines,
  sources: AssignmentSources & { readonly wallMs: () => number },
  records: readonly ClusterRecord[],
  options: EditOptions,
): Promise<void> {
  const vms = records.map((record) => withRemovals(record, cluster.getVm(record.id)))
  const limits = recordLimits(cluster.limits)
  await writeVms(sources, new Map(vms.map((vm) => [vm.id, vmFields(ownFields(vm), limits)])), sources.wallMs(), options)
  const assigned = vms.filter(({ nodeId }) => nodeId !== undefined)
  await assign(sources, new Map(assigned.map(({ id, nodeId }) => [id, nodeId ?? undefined])), options)
}
