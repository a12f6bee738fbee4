/** Describes an application's schemas as data, which a server stores. */
import type { Schema } from '../document/schema.ts'
import { refuse } from '../errors.ts'
import type { Spec } from '../kernel/spec.ts'
import { type FieldTypes, fieldTypesOf } from './field-types.ts'
import { withMigrating } from './next-migration.ts'
import { schemaOf, sources } from './to-schema.ts'

/** A schema, with what else the server should know about its documents. */
export interface SchemaRegistration {
  /** The schema with which the application opens the documents. */
  readonly schema: Spec
  /** The editor whose names for nodes and marks are used when Markdown is written. */
  readonly editor?: 'basic' | 'tiptap' | 'milkdown' | 'blocknote'
  /** A JSON Schema that every edit must keep. For a schema from `fromJsonSchema`, the default is its source. */
  readonly constraints?: object
}

/** Schemas by the prefix of their documents' ids. */
export type Schemas = Readonly<Record<string, Spec | SchemaRegistration>>

/** A registered schema as JSON. */
export interface SchemaDescription extends Pick<SchemaRegistration, 'editor' | 'constraints'> {
  /** The prefix of the documents' ids. */
  readonly prefix: string
  /** The types of the root fields. */
  readonly types: FieldTypes
  /** The names of the migrations, oldest first. */
  readonly migrations?: readonly string[]
}

export function descriptionOf(prefix: string, { schema, ...options }: SchemaRegistration): SchemaDescription {
  if (schema?.fields === undefined) refuse('CORE_SCHEMA_INVALID', `expected a schema for the prefix "${prefix}"`)
  const { migrations } = schema as Schema
  const description = {
    prefix,
    types: fieldTypesOf(schema),
    ...(sources.has(schema) && { constraints: schemaOf(schema) }),
    ...options,
  }
  if (migrations === undefined) return description
  return withMigrating({ ...description, migrations: migrations.map(({ name }) => name) }, migrations)
}
