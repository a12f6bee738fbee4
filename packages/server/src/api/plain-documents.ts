/** The port to documents as plain JSON, which needs a schema. */
import type { Caller, DocumentValue, PutAnswer, PutRequest } from '../types.ts'

/** A request to write a document as plain JSON. */
export interface PlainPutRequest extends Omit<PutRequest, 'type'> {
  /** The version that `value` was read at. Only the difference from it is written. Default: the current one. */
  readonly version?: number | undefined
  /** The `storeId` of that version. */
  readonly storeId?: string | undefined
  /** The `incarnation` of that version. */
  readonly incarnation?: string | undefined
}

/** Reads and writes the documents that have a registered schema. */
export interface PlainDocumentApi {
  /** Whether a schema applies to a document id. */
  covers(caller: Caller, id: string): boolean
  /** Reads a document as plain JSON. */
  get(caller: Caller, id: string, options?: { readonly version?: number | undefined }): Promise<DocumentValue>
  /** Writes a document as plain JSON, and merges it with concurrent edits. */
  put(caller: Caller, id: string, request: PlainPutRequest): Promise<PutAnswer>
}
