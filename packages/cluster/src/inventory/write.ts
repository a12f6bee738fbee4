/** Writes and removes the records of an inventory. Either can be repeated after a failure. */
import type { EditOptions } from '@joinery/node'
import { type Cluster, runningOf } from '../cluster.ts'
import type { Gathering } from '../gathering/gather-cluster.ts'
import { resourceFields } from '../model/checks.ts'
import { checkFields, recordLimits } from './check.ts'
import { type ClusterRecord, isVm, joinRecords, type RecordKey } from './records.ts'
import { resolveRecords } from './resolve.ts'

/** Validates all records before it writes any. Returns the number of distinct records. */
export async function writeRecords(
  to: Gathering,
  records: readonly ClusterRecord[],
  options: EditOptions,
): Promise<number> {
  const { cluster } = to
  const all: readonly ClusterRecord[] = joinRecords(records)
  for (const record of all) checkFields(record, cluster.limits)
  const vms = all.filter(isVm)
  const others = await resolveRecords(
    to,
    all.filter((record) => !isVm(record)),
  )
  await Promise.all(others.map(({ wanted }) => writeOther(cluster, wanted, options)))
  for (const { nodeId, region } of vms) {
    if (nodeId && region && !runningOf(cluster).nodes.has(nodeId)) await cluster.updateNode(nodeId, { region }, options)
  }
  // Machines come last, because the regions of their nodes decide where new ones are stored.
  await to.writeVms(vms, options)
  return all.length
}

function writeOther(cluster: Cluster, { kind, id, ...fields }: ClusterRecord, options: EditOptions): Promise<unknown> {
  if (kind === 'node') return cluster.updateNode(id, fields, options)
  const { counters, resources } = runningOf(cluster)
  if (kind === 'counter') return counters.set(id, fields.value as number, options)
  return resources.edit([id], () => resourceFields(fields.metadata ?? {}, recordLimits(cluster.limits)), options)
}

/** Ignores records that do not exist. */
export async function removeRecords(from: Gathering, keys: readonly RecordKey[], options: EditOptions): Promise<void> {
  const running = runningOf(from.cluster)
  const idsOf = (wanted: RecordKey['kind']) => keys.filter(({ kind = 'vm' }) => kind === wanted).map(({ id }) => id)
  await from.removeVms(idsOf('vm'), options)
  await running.nodeRecords.remove(idsOf('node'), options)
  await running.resources.remove(idsOf('resource'), options)
  await running.counters.remove(idsOf('counter'), options)
}
