/**
 * Records, maps and lists that take every initial value which their JSON Schema allows. What their types have no place
 * for, such as a member beside `properties` or `null` instead of an object, is stored as a plain value.
 */
import type { JsonValue } from '../codec/json.ts'
import { list, lww, orMap, type StructSpec } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { FillingSpec, Spec } from '../kernel/spec.ts'
import { fill } from '../types/fill.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import type { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'
import type { JsonSchema } from './keywords.ts'

const PLAIN: Spec = lww()

/** The JSON Schema type of what each type stores. Registers store any. */
function typeOf({ tag }: Spec): string | undefined {
  if (tag === tags.lww) return undefined
  if (tag === tags.struct || tag === tags.ormap) return 'object'
  if (tag === tags.ewflag || tag === tags.dwflag) return 'boolean'
  return tag === tags.text ? 'string' : tag <= tags.bcounter ? 'number' : 'array'
}

/** Whether a schema allows a value that its type cannot store. @param schema undefined if anything is allowed. */
function isOtherKind(value: JsonValue, spec: Spec, schema: JsonSchema | undefined): boolean {
  const kind = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
  if (kind === (typeOf(spec) ?? kind)) return false
  if (schema?.type === undefined) return schema?.['x-joinery'] === undefined
  const types = [schema.type, schema.nullable === true ? 'null' : []].flat()
  return types.includes(kind) || (types.includes('integer') && Number.isInteger(value))
}

/** @param schemaOf returns the schema of a field. */
export function openRecord(
  record: StructSpec,
  isClosed: boolean,
  schemaOf: (name: string) => JsonSchema | undefined,
): Spec {
  const fillRecord = (container: Container, values: JsonValue): void => {
    const typed = Object.entries(values as object).filter(([name, value]: [string, JsonValue | undefined]) => {
      const field = Object.hasOwn(record.fields, name) ? record.fields[name] : undefined
      if (value === undefined) return false
      if (field === undefined ? isClosed : !isOtherKind(value, field, schemaOf(name))) return true
      // Readers without a schema show the type with the larger number, so the null would hide later edits.
      const isLeftOut = value === null && field !== undefined && field.tag < tags.lww
      if (!isLeftOut) fill((container as Struct).field(name, PLAIN), PLAIN, value, name)
      return false
    })
    fill(container, record, Object.fromEntries(typed))
  }
  return filling(record, fillRecord)
}

export function openMap(inner: Spec, schema: JsonSchema | undefined): Spec {
  return filling(orMap(inner), (container, values) => {
    for (const [key, value] of Object.entries(values as object) as [string, JsonValue][]) {
      if (isOtherKind(value, inner, schema)) (container as OrMap).setLww(key, value)
      else {
        const made = (container as OrMap).open(key, bare(inner))
        // So that the key is there even if the value has no content.
        made[$.touch]()
        fill(made, inner, value, key)
      }
    }
  })
}

export function openList(inner: Spec, schema: JsonSchema | undefined): Spec {
  const spec = list(inner)
  return filling(spec, (container, values) => {
    const into = container as Rga
    for (const value of values as readonly JsonValue[]) {
      if (isOtherKind(value, inner, schema)) into.push(value)
      else fill(into.create(undefined, bare(inner)), inner, value)
    }
  })
}

const bare = (spec: Spec): Spec<Container> => ({ ...spec, handle: (made) => made })

const filling = (spec: Spec, write: FillingSpec<unknown>['fill']): FillingSpec<unknown> => ({ ...spec, fill: write })

/** The same record, which makes a document know the type of plain values even if no field has it. */
export function withPlainValues(record: Spec): Spec {
  const { inner = [] } = record
  return inner.some(({ tag }) => tag === tags.lww) ? record : { ...record, inner: [...inner, PLAIN] }
}
