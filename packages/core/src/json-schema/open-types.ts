/**
 * Records, maps and lists that accept every value that their JSON Schema allows. Values that do not fit the container
 * type, such as additional properties or `null` instead of an object, are stored as plain values.
 */

import { isSameJson } from '../codec/difference.ts'
import { definedEntries, type JsonValue } from '../codec/json.ts'
import type { JsonArray } from '../codec/json-shapes.ts'
import { list, lww, orMap, type StructSpec } from '../document/schema.ts'
import { enableAssignments } from '../kernel/lists/assign.ts'
import * as $ from '../kernel/members.ts'
import { bare, type FillingSpec, type Spec } from '../kernel/spec.ts'
import { type List, type Members, memberOf, rewrite, rewriteList } from '../map/rewrite.ts'
import { fill } from '../types/fill.ts'
import type { OrMap } from '../types/or-map.ts'
import type { Rga } from '../types/rga.ts'
import type { Struct } from '../types/struct.ts'
import * as tags from '../types/tag-numbers.ts'
import type { JsonSchema } from './keywords.ts'

const PLAIN: Spec = lww()

/** Returns the JSON Schema `type` that a spec stores, or undefined for a register, which stores any type. */
function typeOf({ tag }: Spec): string | undefined {
  if (tag === tags.lww) return undefined
  if (tag === tags.struct || tag === tags.ormap) return 'object'
  if (tag === tags.ewflag || tag === tags.dwflag) return 'boolean'
  return tag === tags.text ? 'string' : tag <= tags.bcounter ? 'number' : 'array'
}

/** Whether `schema` allows a value that `spec` cannot store. An undefined schema allows everything. */
export function isOtherKind(value: JsonValue, spec: Spec, schema: JsonSchema | undefined): boolean {
  const kind = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value
  if (kind === (typeOf(spec) ?? kind)) return false
  if (schema?.type === undefined) return schema?.['x-joinery'] === undefined
  const types = [schema.type, schema.nullable === true ? 'null' : []].flat()
  return types.includes(kind) || (types.includes('integer') && Number.isInteger(value))
}

/** Extends a record spec to store values that fit no field as plain values. `schemaOf` returns a field's schema. */
export function openRecord(
  record: StructSpec,
  isClosed: boolean,
  schemaOf: (name: string) => JsonSchema | undefined,
): Spec {
  const fieldOf = (name: string): Spec | undefined =>
    Object.hasOwn(record.fields, name) ? record.fields[name] : undefined
  const isPlain = (value: JsonValue, name: string): boolean => {
    const field = fieldOf(name)
    return field === undefined ? !isClosed : isOtherKind(value, field, schemaOf(name))
  }
  // Omit a null that would hide later edits: without a schema, readers show the field with the larger type tag.
  const isLeftOut = (value: JsonValue, name: string): boolean =>
    value === null && (fieldOf(name) ?? PLAIN).tag < tags.lww
  return writing(record, {
    fill(container, values) {
      const { plain, typed } = split(values, isPlain)
      for (const [name, value] of plain) {
        if (!isLeftOut(value, name)) fill((container as Struct).field(name, PLAIN), PLAIN, value, name)
      }
      fill(container, record, typed)
    },
    rewrite(container, present, values) {
      const { plain, typed } = split(values, isPlain)
      for (const { name, tag, container: field } of (container as Struct)[$.parts]()) {
        // Skip registers that cannot be reset, as in a list element. A null left there is hidden by the typed field.
        if (tag === tags.lww && !field[$.place].removable) continue
        const value = memberOf(values as Members, name)
        const isUnchanged = value !== undefined && isSameJson(memberOf(present as Members, name), value)
        const wanted = value !== undefined && isPlain(value, name) && !isLeftOut(value, name) ? PLAIN : fieldOf(name)
        if (!isUnchanged && wanted !== undefined && wanted.tag !== tag) field.observedReset()
      }
      rewrite(container, record, split(present, isPlain).typed, typed)
      for (const [name, value] of plain) {
        if (isLeftOut(value, name)) continue
        rewrite((container as Struct).field(name, PLAIN), PLAIN, memberOf(present as Members, name), value)
      }
    },
  })
}

export function openMap(inner: Spec, schema: JsonSchema | undefined): Spec {
  return writing(orMap(inner), {
    fill(container, values) {
      for (const [key, value] of definedEntries(values as object)) {
        if (isOtherKind(value, inner, schema)) (container as OrMap).setLww(key, value)
        else {
          const made = (container as OrMap).open(key, bare(inner))
          // Ensures that the key exists even if the value is empty.
          made[$.touch]()
          fill(made, inner, value, key)
        }
      }
    },
    rewrite(container, present, values) {
      const map = container as OrMap
      for (const key of Object.keys({ ...(present as Members), ...(values as Members) })) {
        const value = memberOf(values as Members, key)
        if (value !== undefined && isSameJson(memberOf(present as Members, key), value)) continue
        if (value !== undefined && !isOtherKind(value, inner, schema)) map.set(key, value)
        else {
          map.remove(key)
          if (value !== undefined) map.setLww(key, value)
        }
      }
    },
  })
}

export function openList(inner: Spec, schema: JsonSchema | undefined): Spec {
  enableAssignments()
  const typeFor = (value: JsonValue): Spec | undefined => (isOtherKind(value, inner, schema) ? undefined : inner)
  return writing(list(inner), {
    fill(container, values) {
      const into = container as Rga
      for (const value of values as JsonArray) {
        if (typeFor(value) === undefined) into.push(value)
        else fill(into.create(undefined, bare(inner)), inner, value)
      }
    },
    rewrite: (container, _, values) => rewriteList(container as List, typeFor, values as JsonArray),
  })
}

function split(members: JsonValue, isPlain: (value: JsonValue, name: string) => boolean) {
  const all = definedEntries(members as object)
  return {
    plain: all.filter(([name, value]) => isPlain(value, name)),
    typed: Object.fromEntries(all.filter(([name, value]) => !isPlain(value, name))),
  }
}

const writing = (spec: Spec, writers: Pick<FillingSpec<unknown>, 'fill' | 'rewrite'>): Spec => ({ ...spec, ...writers })

/** Adds the register type to a record's spec, so that plain values can be decoded even if no field uses it. */
export function withPlainValues(record: Spec): Spec {
  const { inner = [] } = record
  return inner.some(({ tag }) => tag === tags.lww) ? record : { ...record, inner: [...inner, PLAIN] }
}
