/** Compares the inventory of another system with the cluster, as a trial before the cluster replaces that system. */
import type { JsonValue } from '@joinery/core'
import { canonicalJson } from '@joinery/core/internal'
import type { Cluster } from '../cluster.ts'
import { sortedTags } from '../model/tags.ts'
import type { Vm } from '../model/types.ts'
import type { InventoryRecord } from './records.ts'

/** A mismatch between an external inventory and the cluster. */
export interface Difference {
  /** The virtual machine's id, unique within the cluster. */
  readonly id: string
  /** The field that differs. Absent if the virtual machine is missing from the cluster. */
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
  /** One item for each missing virtual machine and each field that differs. */
  readonly differences: readonly Difference[]
}

/** Compares records with the cluster, considering only the fields present in each record. */
export function compareInventory(cluster: Pick<Cluster, 'getVm'>, records: readonly InventoryRecord[]): Comparison {
  const differences: Difference[] = []
  let same = 0
  for (const record of records) {
    const found = differencesOf(record, cluster.getVm(record.id))
    if (found.length === 0) same += 1
    differences.push(...found)
  }
  return { same, differences }
}

function differencesOf({ id, metadata, tags, ...fields }: InventoryRecord, vm: Vm | undefined): Difference[] {
  if (vm === undefined) return [{ id }]
  const theirs: Record<string, JsonValue | undefined> = {}
  for (const [name, value] of Object.entries(fields)) theirs[name] = value ?? undefined
  const ours: Record<string, JsonValue | undefined> = { ...(vm as unknown as Record<string, JsonValue>) }
  if (tags !== undefined) {
    theirs.tags = sortedTags(tags ?? [])
    ours.tags ??= []
  }
  for (const [name, value] of Object.entries(metadata ?? {})) {
    theirs[`metadata.${name}`] = value ?? undefined
    ours[`metadata.${name}`] = Object.hasOwn(vm.metadata, name) ? vm.metadata[name] : undefined
  }
  return Object.keys(theirs)
    .filter((field) => !isSame(theirs[field], ours[field]))
    .map((field) => ({
      id,
      field,
      ...(theirs[field] !== undefined && { theirs: theirs[field] }),
      ...(ours[field] !== undefined && { ours: ours[field] }),
    }))
}

function isSame(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && canonicalJson(a) === canonicalJson(b))
}
