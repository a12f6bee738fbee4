import type { JsonValue } from '@joinery/core'
import type { SchemaDescription } from '@joinery/core/json-schema'
import type { ListQuery } from '@joinery/sync'
import type { Caller, DocumentValue, PutAnswer, PutRequest } from '../../types.ts'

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
  /** The fields whose stored values this schema would hide, unlike the former one. Only in a dry run. */
  readonly hidden: readonly {
    readonly path: string
    readonly storedAs: string
    readonly documents: number
    readonly example: string
  }[]
}

/** A request to write a document as plain JSON. */
export interface PlainPutRequest extends Omit<PutRequest, 'type'> {
  /** The version that `value` was read at. Only the difference from it is written. Default: the current one. */
  readonly version?: number | undefined
  /** The `storeId` of that version. */
  readonly storeId?: string | undefined
  /** The `incarnation` of that version. */
  readonly incarnation?: string | undefined
}

/** The schemas of tenants, and their documents as plain JSON. */
export interface TenantSchemas {
  /** Returns the schemas that apply to the caller's tenant. */
  list(caller: Caller): readonly SchemaDescription[]
  /** Adds schemas, or replaces those with the same prefixes. Only for administrators. */
  push(caller: Caller, schemas: JsonValue, options?: { readonly dryRun?: boolean }): Promise<readonly SchemaReport[]>
  /** Removes a schema. Only for administrators. */
  remove(caller: Caller, prefix: string): Promise<void>
  /** Returns the values that lists show for the unwritten root fields of documents with a prefix. */
  defaults(caller: Caller, prefix: string): ListQuery['fields']
  /** Returns a warning for each searched field or path that no schema of documents with a prefix has. */
  searchWarnings(caller: Caller, prefix: string, searched: readonly string[]): string[]
  /** Whether a schema applies to a document id. */
  covers(caller: Caller, id: string): boolean
  /** Reads a document as plain JSON. */
  get(caller: Caller, id: string, options?: { readonly version?: number | undefined }): Promise<DocumentValue>
  /** Writes a document as plain JSON, and merges it with concurrent edits. */
  put(caller: Caller, id: string, request: PlainPutRequest): Promise<PutAnswer>
}
