/** Checks the description of a schema. */
import { CoreError, type JsonValue, tags } from '@joinery/core'
import { isArray, isObject, migrationReplica } from '@joinery/core/internal'
import type { SchemaDescription } from '@joinery/core/json-schema'
import { NAMES } from '../../api/rich-text-formats.ts'
import { ServerError } from '../../errors.ts'
import { schemaLimits } from './limits.ts'

const TYPES = [
  ...Object.keys(tags).filter((name) => name !== 'struct' && name !== 'tree'),
  'json',
  'richtext',
  'record',
]

const members: Readonly<Record<keyof SchemaDescription, (value: JsonValue) => boolean>> = {
  prefix: (value) => typeof value === 'string',
  types: (value) => isObject(value) && isType(value, 0),
  editor: (value) => NAMES.some((name) => name === value),
  migrations: (value) => isArray(value) && value.every(isMigrationName),
  constraints: isObject,
}

/** Throws `BODY_INVALID` or `LIMIT_EXCEEDED`. */
export function readDescriptions(schemas: JsonValue): SchemaDescription[] {
  if (!isArray(schemas) || !schemas.every(isObject)) throw new ServerError('BODY_INVALID', 'expected a list of schemas')
  requireFew(schemas)
  for (const schema of schemas) {
    const label = `the schema of ${JSON.stringify(`${schema.prefix}`.slice(0, 80))}`
    if (JSON.stringify(schema).length > schemaLimits.unitsMax) {
      throw new ServerError('LIMIT_EXCEEDED', `${label} has more than ${schemaLimits.unitsMax} characters as JSON`)
    }
    for (const [name, value] of Object.entries({ prefix: null, types: null, ...schema })) {
      const isKnown = Object.hasOwn(members, name)
      if (isKnown && members[name as keyof SchemaDescription](value)) continue
      const fault = isKnown ? 'has no valid' : 'has the unknown member'
      throw new ServerError('BODY_INVALID', `${label} ${fault} ${JSON.stringify(name.slice(0, 80))}`)
    }
  }
  return schemas as unknown as SchemaDescription[]
}

export function requireFew({ length }: readonly unknown[]): void {
  const { schemasMax } = schemaLimits
  if (length > schemasMax) throw new ServerError('LIMIT_EXCEEDED', `a tenant can have at most ${schemasMax} schemas`)
}

function isType(type: JsonValue | undefined, depth: number): boolean {
  if (depth > schemaLimits.depthMax) return false
  if (isObject(type)) return Object.values(type).every((field) => isType(field, depth + 1))
  if (!isArray(type)) return TYPES.includes(type as string)
  const [name, inner] = type
  const isCollection = name === 'rga' || name === 'ormap' || (name === 'tree' && isObject(inner))
  return type.length === 2 && (name === 'lww' || (isCollection && isType(inner, depth + 1)))
}

function isMigrationName(name: JsonValue): boolean {
  try {
    return typeof name === 'string' && migrationReplica(name) !== undefined
  } catch (error) {
    if (error instanceof CoreError) return false
    throw error
  }
}
