/** Compares the inventory of another system with the cluster, as a trial before the cluster replaces that system. */
import type { JsonValue } from '@joinery/core'
import { canonicalJson } from '@joinery/core/internal'
import type { Cluster } from '../cluster.ts'
import type { Gathering } from '../gathering/gather-cluster.ts'
import { sortedTags } from '../model/tags.ts'
import { type ClusterRecord, type InventoryRecord, isVm, type RecordKey } from './records.ts'
import { type Resolved, resolve, resolveRecords } from './resolve.ts'

/** A mismatch between an external inventory and the cluster. */
export interface Difference extends RecordKey {
  /** The field that differs. Absent if the record is missing from the cluster. */
  readonly field?: string
  /** The value in the external inventory. Absent if the field is not set there. */
  readonly theirs?: JsonValue
  /** The value in the cluster. Absent if the field is not set there. */
  readonly ours?: JsonValue
}

/** The result of comparing an external inventory with the cluster. */
export interface Comparison {
  /** The number of records that match the cluster. */
  readonly same: number
  /** One item for each missing record and each field that differs. */
  readonly differences: readonly Difference[]
}

/** Compares records with the cluster, considering only the fields present in each record. */
export function compareInventory(cluster: Pick<Cluster, 'getVm'>, records: readonly InventoryRecord[]): Comparison {
  return compare(records.map((record) => resolve(record, cluster.getVm(record.id))))
}

/** Like `compareInventory`, for records of any kind. */
export async function compareRecords(cluster: Gathering, records: readonly ClusterRecord[]): Promise<Comparison> {
  return compare(await resolveRecords(cluster, records))
}

function compare(records: readonly Resolved[]): Comparison {
  const found = records.map(differencesOf)
  return { same: found.filter(({ length }) => length === 0).length, differences: found.flat() }
}

function differencesOf({ wanted, current }: Resolved): Difference[] {
  const { kind = 'vm', id } = wanted
  const key = kind === 'vm' ? { id } : { kind, id }
  if (current === undefined) return [key]
  const held = fieldsOf({ kind, tags: [], ...current })
  return [...fieldsOf(wanted)].flatMap(([field, theirs]) => {
    const ours = held.get(field)
    if (isSame(theirs, ours)) return []
    return { ...key, field, ...(theirs !== undefined && { theirs }), ...(ours !== undefined && { ours }) }
  })
}

/** Returns the fields that a write of the record sets, with undefined for those that it clears. */
function fieldsOf(record: ClusterRecord): Map<string, JsonValue | undefined> {
  const { kind: _kind, id: _id, complete: _complete, updatedAt: _at, metadata, tags, ...plain } = record
  const fields = new Map<string, JsonValue | undefined>()
  for (const [name, value] of Object.entries(plain)) fields.set(name, value ?? undefined)
  if (isVm(record)) fields.delete('region')
  if (tags !== undefined) fields.set('tags', sortedTags(tags ?? []))
  for (const [name, value] of Object.entries(metadata ?? {})) fields.set(`metadata.${name}`, value ?? undefined)
  return fields
}

function isSame(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && canonicalJson(a) === canonicalJson(b))
}
