/** The format in which one server forwards an HTTP write to another. */
import type { JsonValue } from '@joinery/core'
import type { Conditions } from '@joinery/http'
import type { Caller, OpsRequest, PutRequest } from '../types.ts'

interface Writes {
  readonly put: PutRequest
  readonly ops: OpsRequest
  readonly remove: Pick<PutRequest, 'idempotency'>
}

export type WriteName = keyof Writes

/** Omits the precondition, which is sent separately as its original header values. */
type Plain<Request> = Omit<Request, 'precondition'>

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
