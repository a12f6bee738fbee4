/** The keywords of JSON Schema that decide how a value is stored. */
import type { TypedField } from './handle-types.ts'

/** The structural keywords of JSON Schema. Other keywords are preserved but ignored. */
export interface JsonSchema {
  /** The JSON type or types that the value may have, such as `string` or `object`. */
  readonly type?: string | readonly string[]
  /** The schemas of an object's named properties, which become fields. */
  readonly properties?: { readonly [name: string]: JsonSchema }
  /** The required properties. A record in a map is hidden if one of them has no value. */
  readonly required?: readonly string[]
  /** The schema of all other properties, as used for the values of a map. */
  readonly additionalProperties?: JsonSchema | boolean
  /** The schema of an array's elements. */
  readonly items?: JsonSchema | boolean
  /** If true, the array becomes a set instead of a list. */
  readonly uniqueItems?: boolean
  /** A reference to another schema, such as `#/$defs/task`. */
  readonly $ref?: string
  /** Named schemas that `$ref` can refer to. */
  readonly $defs?: { readonly [name: string]: JsonSchema }
  /** Overrides the default container type, for example to use a collaborative text or a counter. */
  readonly 'x-joinery'?: TypedField
  readonly [keyword: string]: unknown
}

/** A JSON Schema in any of its forms, which include `true` as a schema and the tuples of draft 7. */
export interface AnyJsonSchema {
  /** The schemas of an object's named properties. */
  readonly properties?: { readonly [name: string]: AnyJsonSchema | boolean }
  /** The schema of an array's elements, or one schema for each position of a tuple. */
  readonly items?: AnyJsonSchema | boolean | readonly (AnyJsonSchema | boolean)[]
  /** Overrides the default container type. */
  readonly 'x-joinery'?: TypedField
  readonly [keyword: string]: unknown
}

/** Implemented by a spec whose JSON differs from its stored form. */
export interface Described {
  /** What `toJsonSchema` returns for the field. */
  readonly jsonSchema: JsonSchema
}
