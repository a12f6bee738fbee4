/**
 * Converts between JSON Schema and document schemas, so that JSON Schema tools can validate, describe and display
 * documents. A separate entry point, so that it is bundled only when used.
 */
import {
  descriptionOf,
  type SchemaDescription,
  type SchemaRegistration,
  type Schemas,
} from './json-schema/describe-schemas.ts'
import type { FieldType, FieldTypes } from './json-schema/field-types.ts'
import { specFrom } from './json-schema/from-schema.ts'
import type { SchemaFor } from './json-schema/handle-types.ts'
import type { AnyJsonSchema, JsonSchema } from './json-schema/keywords.ts'
import { schemaOf } from './json-schema/to-schema.ts'
import type { Spec } from './kernel/spec.ts'

export type { FieldType, FieldTypes, JsonSchema, SchemaDescription, SchemaRegistration, Schemas }

declare const console: { warn(message: string): void }

/** Options of `fromJsonSchema`. */
export interface JsonSchemaOptions {
  /** Called once per field that reads as empty because its value has another type. Default: a console warning. */
  readonly onWarning?: (message: string) => void
  /** Whether properties that become registers read as their `default` until they are written. Default false. */
  readonly defaults?: boolean
}

/**
 * Creates a document schema from a JSON Schema (draft 7 to 2020-12) of an object. Handles are typed if the JSON Schema
 * is inline or `as const`. Objects become records that merge by field, arrays become lists of records or values, and
 * everything else becomes a last-write-wins register. Throws `CORE_SCHEMA_INVALID` with the path of any unsupported
 * part.
 */
export function fromJsonSchema<const J extends JsonSchema>(schema: J, options?: JsonSchemaOptions): SchemaFor<J>
/** Overload for a JSON Schema that uses boolean schemas or draft 7 tuples. */
export function fromJsonSchema<const J extends AnyJsonSchema>(schema: J, options?: JsonSchemaOptions): SchemaFor<J>
export function fromJsonSchema(schema: JsonSchema | AnyJsonSchema, options?: JsonSchemaOptions): Spec {
  const warn = options?.onWarning ?? ((message: string) => console.warn(`Joinery: ${message}`))
  return specFrom(schema as JsonSchema, warn, options)
}

/**
 * Returns the JSON Schema of the `toJSON()` output for a schema or a type in it. Documents omit empty fields, so only
 * plain values can be required. Strict validators need the `x-joinery` keyword to be registered.
 */
export function toJsonSchema(spec: Spec): JsonSchema {
  return schemaOf(spec)
}

/** Converts schemas to the JSON that `PUT /v1/schemas` takes. Throws `CORE_SCHEMA_INVALID`. */
export function describeSchemas(schemas: Schemas): SchemaDescription[] {
  return Object.entries(schemas).map(([prefix, given]) =>
    descriptionOf(prefix, 'schema' in given ? given : { schema: given }),
  )
}
