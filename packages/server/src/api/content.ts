/** The port to everything that knows what is inside a document: records, text, rich text, and how requests merge. */
import type { Doc, JsonValue } from '@joinery/core'
import type { Budget } from '@joinery/core/internal'
import type { NewEntry } from '@joinery/sync'
import type { ServiceContext } from '../documents/context.ts'
import type { Declared } from '../documents/declared.ts'
import type { Repairs } from '../documents/inbox.ts'
import type { ExistingDocument } from '../documents/loaded-document.ts'
import type { PastStates } from '../documents/past-states.ts'
import type { RecentlyUsed } from '../documents/recently-used.ts'
import type { Caller, DocumentType, GetOptions, OpsRequest, PutRequest } from '../types.ts'
import type { Moment } from './entries.ts'

export interface Applied {
  readonly entries: NewEntry[]
  /** The version to which a dated request was applied, if it names none and others have written since it was made. */
  readonly since?: number | undefined
}

/** Applies a request's operations to its document. `createdIds` are those of new records and nodes. */
export type ApplyOperations = (moment: Moment) => Applied & { readonly createdIds: readonly string[] }

export type ApplyPut = (moment: Moment) => Applied

export interface PutTask {
  readonly caller: Caller
  readonly doc: Doc
  /** Absent if the PUT creates the document. */
  readonly existing: ExistingDocument | undefined
  readonly request: PutRequest
  readonly declared: Declared | undefined
}

/** A request whose operations a feature implements. `ops` then only describes them, to the policy. */
export interface FeatureOpsRequest extends OpsRequest {
  readonly prepare?: (existing: ExistingDocument) => Promise<ApplyOperations>
  /** What is left of the request's budget, if the feature has used some. */
  readonly budget?: Budget | undefined
}

export interface Content {
  /** Reconciles clients' changes with the requests that their authors had not seen. */
  readonly repairs: Repairs
  /** What is kept between requests. */
  readonly cache: Pick<RecentlyUsed<unknown>, 'sweep' | 'evict'>
  /** Loads what writing a whole value needs. */
  preparePut(task: PutTask): Promise<ApplyPut>
  /** Loads what a request's operations need, because applying them is synchronous. Charges the budget at once. */
  prepareOperations(
    caller: Caller,
    existing: ExistingDocument,
    request: OpsRequest,
    declared?: Declared,
  ): Promise<ApplyOperations>
  /** Adds the ids of its records to a document's value. */
  withRecordIds(doc: Doc, type: DocumentType, value: JsonValue): JsonValue
  richText(doc: Doc, query: NonNullable<GetOptions['richText']>): Promise<JsonValue>
}

export interface ContentSources extends ServiceContext {
  readonly pasts: PastStates
}
