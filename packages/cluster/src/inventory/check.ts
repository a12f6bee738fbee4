/** Validates the records of an inventory. */

import { type JsonValue, normalizeJson } from '@joinery/core'
import { ClusterError } from '../errors.ts'
import { type ClusterLimits, clusterLimits } from '../limits.ts'
import { checkId, invalid, nodeFields, resourceFields, vmFields } from '../model/checks.ts'
import { type ClusterRecord, type InventoryRecord, ownFields, recordKinds, vmNumbers, vmTexts } from './records.ts'

interface Rules {
  readonly title: string
  readonly fields: readonly string[]
  check(record: ClusterRecord, limits: ClusterLimits): void
}

const rules: Readonly<Record<(typeof recordKinds)[number], Rules>> = {
  vm: {
    title: 'virtual machine',
    fields: ['metadata', ...vmTexts, ...vmNumbers, 'tags', 'nodeId', 'region', 'createdAt', 'updatedAt', 'complete'],
    check: checkVm,
  },
  node: {
    title: 'node',
    fields: ['region', 'status', 'endpoint'],
    check: ({ kind: _kind, id: _id, ...fields }, limits) => nodeFields(fields, limits),
  },
  resource: {
    title: 'resource',
    fields: ['metadata', 'complete'],
    check({ metadata }, limits) {
      if (resourceFields(metadata ?? {}, limits).size === 0) invalid('a resource needs at least one entry in metadata')
    },
  },
  counter: {
    title: 'counter',
    fields: ['value'],
    check({ value }) {
      if (!Number.isSafeInteger(value)) invalid('the value of a counter must be an integer')
    },
  },
}

/** Validates a record as a node would, before it is sent. Throws `ID_INVALID`, `CLUSTER_FIELD_INVALID`. */
export function checkRecord(record: InventoryRecord | ClusterRecord, limits: ClusterLimits = clusterLimits): void {
  checkFields(record, limits)
  for (const [name, value] of Object.entries(record.metadata ?? {})) checkJson(name, value)
}

/** Throws `ID_INVALID`, `CLUSTER_FIELD_INVALID`. */
export function checkFields(record: ClusterRecord, limits: ClusterLimits): void {
  const { kind = 'vm', id, ...given } = record
  if (!recordKinds.includes(kind)) invalid(`kind must be one of ${recordKinds.join(', ')}`)
  const { title, fields, check } = rules[kind]
  checkId(title, id, limits)
  const unknown = Object.keys(given).find((name) => !fields.includes(name))
  if (unknown !== undefined) {
    invalid(`unknown ${title} field ${JSON.stringify(unknown.slice(0, 100))}; valid fields: id, ${fields.join(', ')}`)
  }
  if (typeof (given.complete ?? false) !== 'boolean') invalid('complete must be true or false')
  check(record, recordLimits(limits))
}

/** A record has all the fields and tags that any number of writes have set, so their number is not limited. */
export function recordLimits(limits: ClusterLimits): ClusterLimits {
  return { ...limits, fieldsMax: Number.POSITIVE_INFINITY }
}

function checkVm(record: ClusterRecord, limits: ClusterLimits): void {
  const { nodeId = null, region = null } = record
  vmFields(ownFields(record), limits)
  if (nodeId !== null) checkId('node', nodeId, limits)
  if (region === null) return
  if (nodeId === null) invalid('"region" is that of the assigned node: add nodeId, or omit it')
  nodeFields({ region }, limits)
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
