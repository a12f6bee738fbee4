/** Decides what the records of an inventory ask of a cluster, for both comparing and writing. */
import type { Gathering } from '../gathering/gather-cluster.ts'
import type { ClusterNode } from '../model/types.ts'
import { type ClusterRecord, isVm, joinRecords, withRemovals } from './records.ts'

export interface Resolved {
  readonly wanted: ClusterRecord
  /** Undefined if the cluster has no such record. */
  readonly current: ClusterRecord | undefined
}

export async function resolveRecords(from: Gathering, records: readonly ClusterRecord[]): Promise<Resolved[]> {
  const { cluster } = from
  const vms = await from.getVms(records.filter(isVm).map(({ id }) => id))
  const kinds = new Set(records.map(({ kind }) => kind))
  const counters = kinds.has('counter') ? await cluster.counters() : new Map<string, number>()
  const nodes = new Map(kinds.has('node') ? cluster.listNodes().map((node) => [node.id, node]) : [])
  return joinRecords(records).map((record: ClusterRecord) => {
    const { kind, id } = record
    switch (kind) {
      case 'node':
        return resolveNode(record, nodes.get(id))
      case 'counter': {
        const value = counters.get(id)
        return resolve(record, value === undefined ? undefined : { id, value })
      }
      case 'resource': {
        const resource = cluster.getResource(id)
        return resolve(record, resource && { id, metadata: resource.fields })
      }
      default:
        return resolve(record, vms.get(id))
    }
  })
}

export function resolve(record: ClusterRecord, current: ClusterRecord | undefined): Resolved {
  return { wanted: withRemovals(record, current), current }
}

/** A running node declares its own region, which need not be that of its namesake in another cluster. */
function resolveNode(record: ClusterRecord, current: ClusterNode | undefined): Resolved {
  if (current === undefined) return { wanted: { status: 'active', ...record }, current }
  const { region: _region, ...others } = record
  return { wanted: current.alive ? others : record, current }
}
