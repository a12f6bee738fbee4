/** The keywords of JSON Schema that decide how a value is stored. */
import type { TypedField } from './handle-types.ts'

/** The structural keywords of JSON Schema. Other keywords are preserved but ignored. */
export interface JsonSchema {
  readonly type?: string | readonly string[]
  readonly properties?: { readonly [name: string]: JsonSchema }
  /** The required properties. A record in a map is hidden if one of them has no value. */
  readonly required?: readonly string[]
  readonly additionalProperties?: JsonSchema | boolean
  readonly items?: JsonSchema | boolean
  readonly uniqueItems?: boolean
  readonly $ref?: string
  readonly $defs?: { readonly [name: string]: JsonSchema }
  /** Overrides the default container type, for example to use a collaborative text or a counter. */
  readonly 'x-joinery'?: TypedField
  readonly [keyword: string]: unknown
}

/** A JSON Schema in any of its forms, which include `true` as a schema and the tuples of draft 7. */
export interface AnyJsonSchema {
  readonly properties?: { readonly [name: string]: AnyJsonSchema | boolean }
  readonly items?: AnyJsonSchema | boolean | readonly (AnyJsonSchema | boolean)[]
  readonly 'x-joinery'?: TypedField
  readonly [keyword: string]: unknown
}
