/** Reads and writes a cluster's records. */
import type { ClusterNode, ClusterRecord, Comparison, Difference, RecordKey, Resource } from '@joinery/cluster'
import { defined } from '../../../options/options.ts'
import { type BatchLimits, jsonBytes, splitFields } from '../../../records/batches.ts'
import type { HostApi } from '../../../remote/host-api.ts'
import { vmPages } from '../ask.ts'

/** The records in one request. A node accepts twice these bytes. */
export const BATCH: BatchLimits = { count: 500, bytes: 1_048_576 }

const METADATA = 'metadata.'

export type Kind = NonNullable<RecordKey['kind']>

export const kindOf = ({ kind = 'vm' }: RecordKey): Kind => kind

export async function writeBatch(api: HostApi, batch: readonly ClusterRecord[]): Promise<void> {
  for (const records of await requestsFor(api, batch)) await api.send('POST', '/v1/inventory', { records })
}

export async function compareBatch(api: HostApi, batch: readonly ClusterRecord[]): Promise<Comparison> {
  let [same, differences]: [number, readonly Difference[]] = [batch.length, []]
  for (const records of await requestsFor(api, batch)) {
    const found = await compare(api, records)
    if (found.differences.some(({ field }) => field === undefined)) return found
    same = Math.min(same, found.same)
    differences = [...differences, ...found.differences]
  }
  return { same, differences }
}

function compare(api: HostApi, records: readonly ClusterRecord[]): Promise<Comparison> {
  return api.send('POST', '/v1/inventory/compare', { vms: [], records })
}

/** Returns the batch, or the parts of its only record if that is too large for one request. */
async function requestsFor(api: HostApi, batch: readonly ClusterRecord[]): Promise<(readonly ClusterRecord[])[]> {
  const [record] = batch
  if (record === undefined || jsonBytes(record) <= BATCH.bytes) return [batch]
  const { complete, metadata, ...fields } = record
  const key = { kind: kindOf(record), id: record.id }
  // No part is complete, so the parts must name what they clear. An empty record differs in every field that is set.
  const present = complete ? (await compare(api, [{ ...key, complete }])).differences : []
  const names = present.flatMap(({ field }) => field ?? [])
  const nulls = (some: readonly string[]) => Object.fromEntries(some.map((name) => [name, null]))
  const cleared = names.flatMap((name) => (name.startsWith(METADATA) ? name.slice(METADATA.length) : []))
  const first = { ...nulls(names.filter((name) => !name.startsWith(METADATA))), ...fields }
  const parts = splitFields({ ...nulls(cleared), ...metadata }, { ...BATCH, count: Number.POSITIVE_INFINITY })
  return parts.map((part, i) => [{ ...(i === 0 ? first : key), metadata: part }])
}

/** Yields all records of one kind, in pages. */
export async function* recordPages(api: HostApi, kind: Kind): AsyncIterable<readonly ClusterRecord[]> {
  if (kind === 'vm') {
    for await (const vms of vmPages(api)) yield vms.map((vm) => ({ kind, ...vm, complete: true }))
  } else if (kind === 'node') {
    const { nodes } = await api.get<{ nodes: ClusterNode[] }>('/v1/nodes')
    yield nodes.map(({ id, region, status, endpoint }) => ({ kind, id, ...defined({ region, status, endpoint }) }))
  } else if (kind === 'resource') {
    const { resources } = await api.get<{ resources: Resource[] }>('/v1/resources')
    yield resources.map(({ id, fields }) => ({ kind, id, metadata: fields, complete: true }))
  } else {
    const { counters } = await api.get<{ counters: Record<string, number> }>('/v1/counters')
    yield Object.entries(counters).map(([id, value]) => ({ kind, id, value }))
  }
}
