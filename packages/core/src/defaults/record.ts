/** Records whose `lww` fields have defaults. */
import { definedEntries, type JsonValue } from '../codec/json.ts'
import type { JsonObject } from '../codec/json-shapes.ts'
import type { Struct, ViewClass } from '../containers/struct.ts'
import { type FieldSpecs, type Schema, type StructSpec, viewOf } from '../document/schema.ts'
import { refuse } from '../errors.ts'
import * as $ from '../kernel/members.ts'
import { type HandleOf, type RequiringSpec, recordSpecs, type Spec } from '../kernel/spec.ts'
import type { LwwRegister } from '../types/lww-register.ts'
import * as tags from '../types/tag-numbers.ts'
import { type DefaultedSpec, defaultedSpec, hasDefault } from './register.ts'

/** The type of the values of an `lww` field, or `never` for any other field. */
type ValueOf<F> = HandleOf<F> extends LwwRegister<infer T> ? T : never

/** The defaults of the fields `K`. */
export type Defaults<S extends FieldSpecs, K extends keyof S> = { readonly [N in K]: ValueOf<S[N]> }

/** The fields `S`, of which `K` have defaults. */
export type WithDefaults<S extends FieldSpecs, K extends keyof S> = {
  readonly [N in keyof S]: N extends K ? DefaultedSpec<ValueOf<S[N]>> : S[N]
}

/**
 * Returns a copy of a struct or schema in which `lww` fields read as the given values until they are written. Defaults
 * are not stored. Throws `CORE_SCHEMA_INVALID` if a name is not that of an `lww` field.
 *
 *     withDefaults(struct({ title: text(), status: lww<string>() }), { status: 'open' })
 */
export function withDefaults<S extends FieldSpecs, K extends keyof S>(
  record: StructSpec<S>,
  defaults: Defaults<NoInfer<S>, K>,
): StructSpec<WithDefaults<S, K>>
/** Overload for the schema of a document. */
export function withDefaults<S extends FieldSpecs, K extends keyof S>(
  schema: Schema<S>,
  defaults: Defaults<NoInfer<S>, K>,
): Schema<WithDefaults<S, K>>
export function withDefaults(record: Spec, defaults: object): Spec {
  if (!recordSpecs.has(record)) refuse('CORE_SCHEMA_INVALID', 'expected the result of struct() or defineSchema()')
  const fields = fieldsWithDefaults(record.fields ?? {}, defaults)
  const View = viewWithDefaults(fields)
  const { required } = record as Partial<RequiringSpec>
  const spec: Spec = {
    ...record,
    // A field with a default always has a value, so it cannot hide its record.
    ...(required && { required: required.filter((name) => !hasDefault(fields[name] as Spec)) }),
    fields,
    inner: Object.values(fields),
    handle: (struct) => (struct as Struct).view(View),
    json: (struct) => completed((struct as Struct)[$.jsonOf](fields), fields),
  }
  recordSpecs.add(spec)
  return spec
}

function fieldsWithDefaults(fields: FieldSpecs, defaults: object): FieldSpecs {
  const changed = definedEntries(defaults).map(([name, value]): [string, Spec] => {
    const field = fields[name]
    if (field?.tag !== tags.lww) refuse('CORE_SCHEMA_INVALID', `field "${name}" must be lww to have a default`)
    return [name, defaultedSpec(field, value)]
  })
  return { ...fields, ...Object.fromEntries(changed) }
}

/** Returns the class of a record's handles, whose `toJSON` includes the defaults. */
export function viewWithDefaults(fields: FieldSpecs): ViewClass {
  const View = viewOf(fields) as new (struct: Struct) => { toJSON(): JsonValue }
  if (!Object.values(fields).some(hasDefault)) return View
  return class extends View {
    override toJSON(): JsonValue {
      return completed(super.toJSON(), fields)
    }
  }
}

/** Adds the defaults that a record's data lacks, and keeps its members sorted by name. */
function completed(stored: JsonValue, fields: FieldSpecs): JsonValue {
  const members = Object.entries(stored as JsonObject)
  for (const [name, field] of Object.entries(fields)) {
    if (hasDefault(field) && !Object.hasOwn(stored as JsonObject, name)) members.push([name, field.default])
  }
  return Object.fromEntries(members.sort(([a], [b]) => (a < b ? -1 : 1)))
}
