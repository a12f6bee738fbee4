/** Records of virtual machines from the inventories of other systems. */
import { type JsonValue, normalizeJson } from '@joinery/core'
import { isDotSegment } from '@joinery/http'
import { ClusterError } from '../errors.ts'
import { type ClusterLimits, clusterLimits } from '../limits.ts'
import { checkId, vmFields } from '../model/checks.ts'
import type { VmFields } from '../model/types.ts'

/** A virtual machine as an external inventory describes it. */
export type InventoryRecord = { readonly id: string } & VmFields

/** The string and numeric fields of a record, other than `id` and `metadata`. */
export const vmTexts = ['status', 'ipAddress'] as const
/** The names of the numeric fields of a virtual machine. */
export const vmNumbers = ['cpuCores', 'memoryMb', 'diskGb'] as const

const names: ReadonlySet<string> = new Set(['id', 'metadata', ...vmTexts, ...vmNumbers, 'tags'])

/** Read-only fields of a virtual machine, which the cluster sets. */
const readOnly: ReadonlySet<string> = new Set(['nodeId', 'region', 'createdAt', 'updatedAt'])

function explainUnknown(name: string): string {
  if (readOnly.has(name)) return `"${name}" is read-only (set by the cluster): omit it`
  return `unknown virtual machine field ${JSON.stringify(name.slice(0, 100))}; valid fields: ${[...names].join(', ')}`
}

/** Validates a record as a node would, before it is sent. Throws `ID_INVALID`, `CLUSTER_FIELD_INVALID`. */
export function checkRecord(record: InventoryRecord, limits: ClusterLimits = clusterLimits): void {
  const { id, ...fields } = record
  checkId('virtual machine', id, limits)
  if (isDotSegment(id)) {
    throw new ClusterError('ID_INVALID', `a virtual machine cannot be named "${id}": it is reserved in URL paths`)
  }
  const unknown = Object.keys(fields).find((name) => !names.has(name))
  if (unknown !== undefined) throw new ClusterError('CLUSTER_FIELD_INVALID', explainUnknown(unknown))
  vmFields(fields, limits)
  for (const [name, value] of Object.entries(fields.metadata ?? {})) checkJson(name, value)
}

/** Rejects values that cannot be stored, such as deeply nested ones. */
function checkJson(name: string, value: JsonValue): void {
  try {
    normalizeJson(value)
  } catch (cause) {
    const detail = `the value of ${JSON.stringify(name)} cannot be stored: ${(cause as Error).message}`
    throw new ClusterError('CLUSTER_FIELD_INVALID', detail, { cause })
  }
}

/** Merges records with the same id, as if they were written one after the other. */
export function joinRecords(records: readonly InventoryRecord[]): InventoryRecord[] {
  const byId = new Map<string, InventoryRecord>()
  for (const record of records) {
    const before = byId.get(record.id)
    byId.set(record.id, before === undefined ? record : joined(before, record))
  }
  return [...byId.values()]
}

function joined(before: InventoryRecord, after: InventoryRecord): InventoryRecord {
  const metadata = { ...before.metadata, ...after.metadata }
  return { ...before, ...after, ...(Object.keys(metadata).length > 0 && { metadata }) }
}
