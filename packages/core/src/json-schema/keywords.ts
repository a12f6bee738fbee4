/** The keywords of JSON Schema that decide how a value is stored. */
import type { TypedField } from './handle-types.ts'

/** The part of JSON Schema that says how a value is built. Other keywords are kept, but do not matter here. */
export interface JsonSchema {
  readonly type?: string | readonly string[]
  readonly properties?: { readonly [name: string]: JsonSchema }
  /** Of records in maps: those that lack one of these values are hidden. */
  readonly required?: readonly string[]
  readonly additionalProperties?: JsonSchema | boolean
  readonly items?: JsonSchema | boolean
  readonly uniqueItems?: boolean
  readonly $ref?: string
  readonly $defs?: { readonly [name: string]: JsonSchema }
  /** The type of Joinery that stores a value, where the default is not meant: a text that several people type in, or a counter. */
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
