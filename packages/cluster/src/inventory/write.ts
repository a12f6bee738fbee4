/** Writes and removes the records of an inventory. Either can be repeated after a failure. */
import type { EditOptions } from '@joinery/node'
import { type Cluster, runningOf } from '../cluster.ts'
import { assign } from '../view/assignments.ts'
import { deleteVms } from '../view/vm-writes.ts'
import { checkFields } from './check.ts'
import { type ClusterRecord, isVm, joinRecords, ownFields, type RecordKey } from './records.ts'
import { resolveRecords } from './resolve.ts'

/** Validates all records before it writes any. Returns the number of distinct records. */
export async function writeRecords(
  cluster: Cluster,
  records: readonly ClusterRecord[],
  options: EditOptions,
): Promise<number> {
  for (const record of joinRecords(records)) checkFields(record, cluster.limits)
  const wanted = (await resolveRecords(cluster, records)).map(({ wanted }) => wanted)
  const vms = wanted.filter(isVm)
  await cluster.updateVms(new Map(vms.map((vm) => [vm.id, ownFields(vm)])), options)
  await Promise.all(wanted.filter((record) => !isVm(record)).map((record) => writeOther(cluster, record, options)))
  await writeAssignments(cluster, vms, options)
  return wanted.length
}

function writeOther(cluster: Cluster, { kind, id, ...fields }: ClusterRecord, options: EditOptions): Promise<unknown> {
  if (kind === 'node') return cluster.updateNode(id, fields, options)
  if (kind === 'resource') return cluster.updateResource(id, fields.metadata ?? {}, options)
  return runningOf(cluster).counters.set(id, fields.value as number, options)
}

/** The nodes need not be known: an export can name one that was removed, and others may not have joined yet. */
async function writeAssignments(cluster: Cluster, vms: readonly ClusterRecord[], options: EditOptions): Promise<void> {
  const assigned = vms.filter(({ nodeId }) => nodeId !== undefined)
  if (assigned.length === 0) return
  const running = runningOf(cluster)
  for (const { nodeId, region } of assigned) {
    if (nodeId && region && !running.nodes.has(nodeId)) await cluster.updateNode(nodeId, { region }, options)
  }
  await assign(running, new Map(assigned.map(({ id, nodeId }) => [id, nodeId ?? undefined])), options)
}

/** Ignores records that do not exist. */
export async function removeRecords(cluster: Cluster, keys: readonly RecordKey[], options: EditOptions): Promise<void> {
  const running = runningOf(cluster)
  const idsOf = (wanted: RecordKey['kind']) => keys.filter(({ kind = 'vm' }) => kind === wanted).map(({ id }) => id)
  await deleteVms(running, idsOf('vm'), options)
  await running.nodeRecords.remove(idsOf('node'), options)
  await running.resources.remove(idsOf('resource'), options)
  await running.counters.remove(idsOf('counter'), options)
}
