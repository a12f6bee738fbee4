/// <reference lib="esnext.temporal" />
/** The records of an inventory: the one format of export, import and mirror. */
import { ClusterError } from '../errors.ts'
import type { NodeFields, VmFields } from '../model/types.ts'

/** A virtual machine as an external inventory describes it. */
export type InventoryRecord = { readonly id: string } & VmFields

export const recordKinds = ['vm', 'node', 'resource', 'counter'] as const

/** Identifies a record of an inventory. */
export interface RecordKey {
  /** Default: `vm`. */
  readonly kind?: (typeof recordKinds)[number]
  /** Unique among the records of its kind. */
  readonly id: string
}

/** A virtual machine, node, resource or counter. Each kind has only some of the fields. In JSON, null clears one. */
export interface ClusterRecord extends RecordKey, VmFields, NodeFields {
  /** Whether the fields that a machine or resource omits are cleared. By default, they keep their values. */
  readonly complete?: boolean
  /** The node that a machine is assigned to. If the node is unknown, the machine's `region` registers it. */
  readonly nodeId?: string | null
  /** A machine's creation time, in ISO 8601 format with an offset. */
  readonly createdAt?: string
  /** Ignored: the cluster records the time of its own last write. */
  readonly updatedAt?: string
  /** A counter's value. */
  readonly value?: number
}

/** The string and numeric fields of a record, other than `id` and `metadata`. */
export const vmTexts = ['status', 'ipAddress'] as const
/** The names of the numeric fields of a virtual machine. */
export const vmNumbers = ['cpuCores', 'memoryMb', 'diskGb'] as const

export const isVm = ({ kind = 'vm' }: RecordKey): boolean => kind === 'vm'

/** Returns a string that is equal for records of the same kind and id. */
export const keyOfRecord = ({ kind = 'vm', id }: RecordKey): string => `${kind} ${id}`

/** Merges records with the same id, as if they were written one after the other. */
export function joinRecords(records: readonly InventoryRecord[]): InventoryRecord[] {
  const byKey = new Map<string, ClusterRecord>()
  for (const record of records) byKey.set(keyOfRecord(record), joined(byKey.get(keyOfRecord(record)), record))
  return [...byKey.values()]
}

function joined(before: ClusterRecord | undefined, after: ClusterRecord): ClusterRecord {
  if (before === undefined || after.complete) return after
  const metadata = { ...before.metadata, ...after.metadata }
  return { ...before, ...after, ...(Object.keys(metadata).length > 0 && { metadata }) }
}

/** Returns a complete record with null for each field that only the cluster's `current` record has. */
export function withRemovals(record: ClusterRecord, current: ClusterRecord | undefined): ClusterRecord {
  if (!record.complete || current === undefined) return record
  const nulls = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, null]))
  return {
    ...nulls([...vmTexts, ...vmNumbers, 'tags', 'nodeId'].filter((name) => name in current)),
    ...record,
    metadata: { ...nulls(Object.keys(current.metadata ?? {})), ...record.metadata },
  }
}

/** Returns the fields that a machine stores itself. Throws `CLUSTER_FIELD_INVALID`. */
export function ownFields(record: ClusterRecord): VmFields {
  const { kind: _kind, id: _id, complete: _complete, nodeId: _node, region: _region, updatedAt: _at, ...own } = record
  return { ...own, ...(own.createdAt !== undefined && { createdAt: timeOf(own.createdAt) }) }
}

const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:[0-5]\d(?:\.\d+)?(?:Z|[-+]\d\d:\d\d)$/

/** Returns a time in RFC 3339 format. Other spellings, such as PostgreSQL's, are converted to UTC. */
function timeOf(text: string): string {
  try {
    const instant = Temporal.Instant.from(text)
    return RFC_3339.test(text) ? text : instant.toString()
  } catch (cause) {
    const detail = 'createdAt must be a time with an offset, such as 2027-01-31T12:00:00Z'
    throw new ClusterError('CLUSTER_FIELD_INVALID', detail, { cause })
  }
}
