/** The format in which one server forwards an HTTP write to another. */
import type { JsonValue } from '@joinery/core'
import type { Conditions } from '@joinery/http'
import type { Caller, OpsRequest, PutRequest } from '../types.ts'

/** The request type of each HTTP write that can be forwarded. */
interface Writes {
  /** Replaces the value of a document. */
  readonly put: PutRequest
  /** Applies operations to a document. */
  readonly ops: OpsRequest
  /** Deletes a document. */
  readonly remove: Pick<PutRequest, 'idempotency'>
}

/** The HTTP writes that can be forwarded to another server. */
export type WriteName = keyof Writes

/** Omits the precondition, which is sent separately as its original header values. */
type Plain<Request> = Omit<Request, 'precondition'>

/** An HTTP write that is forwarded to another server, with its caller and conditions. */
export type WriteCall = {
  readonly [Name in WriteName]: {
    readonly kind: Name
    readonly id: string
    readonly caller: Caller
    readonly request: Plain<Writes[Name]>
    readonly conditions: Conditions | undefined
  }
}[WriteName]

export type WriteAnswer = { readonly done: JsonValue } | { readonly refused: RefusedWrite }

export interface RefusedWrite {
  readonly code: string
  readonly message: string
  readonly extra: Readonly<Record<string, JsonValue>>
}
