/**
 * JSON Schema and the schemas of documents: each made from the other. Tools that know JSON Schema can then check,
 * describe and show documents. Loaded by itself, so that pages that do not need it are without it.
 */
import { specFrom } from './json-schema/from-schema.ts'
import type { SchemaFor } from './json-schema/handle-types.ts'
import type { AnyJsonSchema, JsonSchema } from './json-schema/keywords.ts'
import { schemaOf } from './json-schema/to-schema.ts'
import type { Spec } from './kernel/spec.ts'

export type { JsonSchema }

/**
 * Makes a schema from a JSON Schema (draft 7 to 2020-12) for objects. Its handles are typed if the JSON Schema is
 * written in the call, or `as const`. Objects become records that merge by field, arrays of objects lists of records,
 * other arrays lists, and everything else a value of which the latest write wins.
 * Throws `CORE_SCHEMA_INVALID` with the path of what cannot be stored.
 */
export function fromJsonSchema<const J extends JsonSchema>(schema: J): SchemaFor<J>
/** The same for a JSON Schema with `true` as a schema, or with the tuples of draft 7. */
export function fromJsonSchema<const J extends AnyJsonSchema>(schema: J): SchemaFor<J>
export function fromJsonSchema(schema: JsonSchema | AnyJsonSchema): Spec {
  return specFrom(schema as JsonSchema)
}

/**
 * The JSON Schema of what `toJSON()` returns for a schema, or for a type in it. Documents leave out empty fields, so
 * only plain values can be required. Validators take it as it is; strict ones have to be told of `x-joinery`.
 */
export function toJsonSchema(spec: Spec): JsonSchema {
  return schemaOf(spec)
}
