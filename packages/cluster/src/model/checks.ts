/** Validates caller input before anything is written. */
import type { JsonValue } from '@joinery/core'
import { isDotSegment, isUsableText } from '@joinery/http'
import { ClusterError } from '../errors.ts'
import type { ClusterLimits } from '../limits.ts'
import { metadataField } from './field-keys.ts'
import { checkTags } from './tags.ts'
import type { NodeFields, NodeUsage, VmFields } from './types.ts'

/** Throws `ID_INVALID`. */
export function checkId(what: string, id: string, { idBytesMax }: Pick<ClusterLimits, 'idBytesMax'>): void {
  if (typeof id !== 'string' || !isUsableText(id, idBytesMax)) {
    const detail = `a ${what} name must be 1 to ${idBytesMax} bytes with no control characters`
    throw new ClusterError('ID_INVALID', detail)
  }
  if (isDotSegment(id)) throw new ClusterError('ID_INVALID', `a ${what} cannot be named "${id}": no URL can name it`)
}

type Fields = Map<string, JsonValue | undefined>

const texts: ReadonlySet<string> = new Set(['status', 'ipAddress', 'createdAt'])
const counts: ReadonlySet<string> = new Set(['cpuCores', 'memoryMb', 'diskGb'])

export interface VmWrite {
  /** The fields as they are stored, with undefined for fields to remove. */
  readonly fields: Fields
  /** Undefined leaves the tags unchanged. */
  readonly tags: readonly string[] | undefined
}

/** In JSON input, null clears a field or the tags. Throws `CLUSTER_FIELD_INVALID`. */
export function vmFields(
  { tags, ...fields }: VmFields & { readonly createdAt?: string },
  limits: ClusterLimits,
): VmWrite {
  const checked: Fields = new Map()
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined) continue
    if (name === 'metadata') addMetadata(checked, (value ?? {}) as JsonValue, limits)
    else if (value === null && isClearable(name)) checked.set(name, undefined)
    else checked.set(name, checkField(name, value as JsonValue, limits))
  }
  if (checked.size > limits.fieldsMax) invalid(`a virtual machine can have at most ${limits.fieldsMax} fields`)
  return { fields: checked, tags: tags === undefined ? undefined : checkTags(tags ?? [], limits) }
}

function isClearable(name: string): boolean {
  return name !== 'createdAt' && (texts.has(name) || counts.has(name))
}

function checkField(name: string, value: JsonValue, limits: ClusterLimits): JsonValue {
  if (texts.has(name)) return checkText(name, value, limits)
  if (!counts.has(name)) invalid(`unknown virtual machine field ${JSON.stringify(name.slice(0, 100))}`)
  if (typeof value === 'number' && Number.isFinite(value) && value >= 0) return value
  return invalid(`${name} must be a non-negative number`)
}

function checkText(name: string, value: JsonValue, { fieldBytesMax }: ClusterLimits): string {
  if (typeof value !== 'string' || !isUsableText(value, fieldBytesMax)) {
    return invalid(`${name} must be a string of 1 to ${fieldBytesMax} bytes without control characters`)
  }
  return value
}

function addMetadata(checked: Fields, metadata: JsonValue, limits: ClusterLimits): void {
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata))
    invalid('the fields must be a JSON object')
  for (const [name, value] of Object.entries(metadata as Record<string, JsonValue>)) {
    if (!isUsableText(name, limits.metadataKeyBytesMax)) {
      invalid(`a field name must be 1 to ${limits.metadataKeyBytesMax} bytes with no control characters`)
    }
    if (value !== null && Buffer.byteLength(JSON.stringify(value)) > limits.fieldBytesMax) {
      invalid(`the value of ${JSON.stringify(name)} must be at most ${limits.fieldBytesMax} bytes`)
    }
    checked.set(metadataField(name), value ?? undefined)
  }
}

/** Throws `CLUSTER_FIELD_INVALID`. */
export function resourceFields(fields: Readonly<Record<string, JsonValue>>, limits: ClusterLimits): Fields {
  const checked: Fields = new Map()
  addMetadata(checked, fields, limits)
  if (checked.size > limits.fieldsMax) invalid(`a resource can have at most ${limits.fieldsMax} fields`)
  return checked
}

/** Throws `CLUSTER_FIELD_INVALID`. */
export function nodeFields(fields: NodeFields, limits: ClusterLimits): Fields {
  const checked: Fields = new Map()
  for (const [name, value] of Object.entries(fields)) {
    if (value === undefined) continue
    if (name !== 'region' && name !== 'status' && name !== 'endpoint') {
      invalid(`unknown node field ${JSON.stringify(name.slice(0, 100))}; valid fields: region, status, endpoint`)
    }
    checked.set(name, checkText(name, value as JsonValue, limits))
  }
  return checked
}

/** Throws `CLUSTER_FIELD_INVALID`. */
export function checkUsage({ cpu, memory, disk }: NodeUsage): NodeUsage {
  for (const [name, value] of Object.entries({ cpu, memory, disk })) {
    if (!(value >= 0 && value <= 1)) invalid(`${name} usage must be a number from 0 to 1`)
  }
  return { cpu, memory, disk }
}

export function invalid(detail: string): never {
  throw new ClusterError('CLUSTER_FIELD_INVALID', detail)
}
