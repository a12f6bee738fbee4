/** Takes the types of a schema apart. */
import { type Container, type JsonValue, Struct } from '@joinery/core'
import { fieldsOf, isUnwritten } from '@joinery/core/internal'
import type { FieldType, FieldTypes } from '@joinery/core/json-schema'
import { type ContentType, storedType, takes, typeOf } from '../../content/records/types.ts'

export const isRecord = (type: FieldType | undefined): type is FieldTypes =>
  typeof type === 'object' && !Array.isArray(type)

/** Returns the name of a type in operations. */
export function nameOf(type: FieldType): ContentType {
  if (isRecord(type)) return 'record'
  return type === 'json' ? 'ormap' : ((typeof type === 'string' ? type : type[0]) as ContentType)
}

/** Returns the type of a collection's elements, if the schema has one. */
export function elementsOf(type: FieldType): FieldType | undefined {
  return typeof type === 'string' || isRecord(type) || type[0] === 'lww' ? undefined : type[1]
}

export const fieldIn = (record: FieldTypes, name: string): FieldType | undefined =>
  Object.hasOwn(record, name) ? record[name] : undefined

export const hasType = (container: Container, type: FieldType): boolean =>
  storedType(typeOf(container)) === storedType(nameOf(type))

export function writtenFields(record: Container | undefined): [name: string, field: Container][] {
  return record instanceof Struct ? fieldsOf(record).filter(([, field]) => !isUnwritten(field)) : []
}

/** Returns the plain value of an unwritten field that is not a record. */
export function initialValueOf(type: FieldType): JsonValue | undefined {
  const name = nameOf(type)
  if (name === 'lww') return Array.isArray(type) ? type[1] : undefined
  return name === 'richtext' ? '' : [[], {}, false, 0, ''].find((value) => takes(name, value))
}
