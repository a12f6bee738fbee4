import type { JsonValue } from '@joinery/core'
import type { SchemaDescription } from '@joinery/core/json-schema'
import type { PlainDocumentApi } from '../../api/plain-documents.ts'
import type { Caller } from '../../types.ts'

/** What a schema means for the stored documents of its prefix. */
export interface SchemaReport {
  /** The prefix of the schema. */
  readonly prefix: string
  /** The number of documents that were examined. */
  readonly examined: number
  /** False if the prefix has more documents. */
  readonly isComplete: boolean
  /** How many of them lack the last migration. */
  readonly unmigrated: number
  /** The fields whose stored values this schema hides, and the former one did not. */
  readonly hidden: readonly {
    readonly path: string
    readonly storedAs: string
    readonly documents: number
    readonly example: string
  }[]
}

/** The schemas of tenants, and their documents as plain JSON. */
export interface TenantSchemas extends PlainDocumentApi {
  /** Returns the schemas that apply to the caller's tenant. */
  list(caller: Caller): readonly SchemaDescription[]
  /** Adds schemas, or replaces those with the same prefixes. Only for administrators. */
  push(caller: Caller, schemas: JsonValue, options?: { readonly dryRun?: boolean }): Promise<readonly SchemaReport[]>
  /** Removes a schema. Only for administrators. */
  remove(caller: Caller, prefix: string): Promise<void>
}
