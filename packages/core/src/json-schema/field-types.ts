/** The types of a schema's fields as data. */
import type { JsonValue } from '../codec/json.ts'
import type { Spec } from '../kernel/spec.ts'
import { tags } from '../types/tags.ts'

/** The name of a type, a register with its default, a collection with the type of its elements, or a record. */
export type FieldType =
  string | readonly ['lww', JsonValue] | readonly ['rga' | 'ormap' | 'tree', FieldType] | FieldTypes

/** The types of a record's fields. */
export interface FieldTypes {
  readonly [field: string]: FieldType
}

export function fieldTypesOf({ fields = {} }: Spec): FieldTypes {
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, typeOf(field)]))
}

function typeOf(spec: Spec): FieldType {
  const name = Object.entries(tags).find(([, tag]) => tag === spec.tag)?.[0] as string
  const [inner, another] = spec.inner ?? []
  if (name === 'struct') return 'anchoring' in spec ? 'richtext' : 'jsonSchema' in spec ? 'record' : fieldTypesOf(spec)
  if ('default' in spec) return ['lww', spec.default as JsonValue]
  // Only `json()` has values of several types.
  if (another !== undefined) return 'json'
  return inner === undefined ? name : [name as 'rga' | 'ormap' | 'tree', typeOf(inner)]
}
