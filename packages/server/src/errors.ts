/** The server's errors, each with a stable code, an HTTP status and advice for the caller. */
import { type ErrorEntry, type HttpErrorCode, httpErrors, type RefusalClass, refusalClass } from '@joinery/http'
import type { OperationError } from '@joinery/sync'

/** Server-specific errors, plus generic HTTP errors reworded to mention tenants and API keys. */
const ownErrors = {
  HEADER_MISSING: {
    status: 400,
    title: 'A required header is missing',
    advice: 'Send X-Tenant-ID and X-Node-ID with every request.',
  },
  TYPE_UNKNOWN: {
    status: 400,
    title: 'The document type is unknown',
    advice: 'Use one of the types listed in /openapi.json.',
  },
  OP_INVALID: {
    status: 400,
    title: 'An operation is not valid for the type',
    advice: 'Correct what the detail names. /openapi.json describes every operation.',
  },
  POSITION_INVALID: {
    status: 422,
    title: 'A position or element id is outside the sequence',
    advice: 'Read the document with ?ids=true and refer to elements by id.',
  },
  VALUE_INVALID: {
    status: 422,
    title: 'A value cannot be replicated',
    advice: 'Send JSON that fits the schema, with finite numbers and well-formed strings.',
  },
  CLOCK_SKEW: {
    status: 422,
    title: 'A timestamp is too far in the future',
    advice: 'Synchronize your clock with serverTime, then retry with a new timestamp.',
  },
  UNAUTHENTICATED: {
    status: 401,
    title: 'A valid API key is required',
    advice: 'Send an API key for this tenant in X-API-Key.',
  },
  FORBIDDEN: {
    status: 403,
    title: 'The key belongs to another tenant',
    advice: 'Use a key that was created for this tenant.',
  },
  PERMISSION_DENIED: {
    status: 403,
    title: 'The server policy denied the request',
    advice: 'See `detail` for the reason, and ask the server operator for permission.',
  },
  NOT_FOUND: { status: 404, title: 'There is no such document', advice: 'Create it with PUT.' },
  LINK_UNKNOWN: {
    status: 404,
    title: 'There is no such connection',
    advice: 'Open a new connection: POST frames without X-Sync-Link.',
  },
  GONE: { status: 410, title: 'The document was deleted', advice: 'PUT it again to begin a new incarnation.' },
  TYPE_MISMATCH: {
    status: 409,
    title: 'The document has a different type',
    advice: 'Use the existing type of the document, or delete the document first.',
  },
  VALUE_UNREACHABLE: {
    status: 409,
    title: 'A document of this type cannot be set to this value',
    advice: 'Send operations instead, or delete the document first.',
  },
  PRECONDITION_FAILED: {
    status: 409,
    title: 'The operation is not possible in this state',
    advice: 'Read the document again, and check whether the operation still applies.',
  },
  STORE_MISMATCH: {
    status: 409,
    title: 'The version comes from another store',
    advice: 'Start over from the snapshot in this response.',
  },
  INCARNATION_MISMATCH: {
    status: 409,
    title: 'The version comes from another incarnation of the document',
    advice: 'Start over from the snapshot in this response.',
  },
  CONTENT_PURGED: {
    status: 409,
    title: 'The edited content has been deleted permanently',
    advice: 'Read the document again, and create the record anew if it is still needed.',
  },
  SINCE_COMPACTED: {
    status: 409,
    title: 'The history no longer goes back to this version',
    advice: 'Start over from the snapshot in this response, or refer to elements by id.',
  },
  SINCE_UNKNOWN: {
    status: 409,
    title: 'The document has not reached this version',
    advice: 'Start over from the snapshot in this response.',
  },
  IDEMPOTENCY_STALE: {
    status: 409,
    title: 'A later request from this node was already processed',
    advice: 'Use a larger sequence number, or an opaque key.',
  },
  TOO_MANY_OPS: { status: 413, title: 'Too many operations in one request', advice: 'Split the request.' },
  RATE_LIMITED: {
    status: 429,
    title: 'Too many requests from this tenant',
    advice: 'Send fewer requests at a time, and try again after the time in Retry-After.',
  },
  POLICY_UNAVAILABLE: {
    status: 503,
    title: 'Authorization is temporarily unavailable',
    advice: 'Try again after the time in Retry-After; the request was not applied.',
  },
  STORE_UNAVAILABLE: {
    status: 503,
    title: 'The store cannot be reached',
    advice: 'Retry with the same Idempotency-Key. If you sent none, first check whether the write was stored.',
  },
}

/** The values of `ServerError.code`. */
export type ServerErrorCode = HttpErrorCode | keyof typeof ownErrors

const table: Readonly<Record<ServerErrorCode, ErrorEntry>> = { ...httpErrors, ...ownErrors }

/** An error sent to the client. The properties of `extra` are added to the problem details response. */
export const ServerError: RefusalClass<'ServerError', ServerErrorCode> = refusalClass('ServerError', table)
export type ServerError = InstanceType<typeof ServerError>

/** Returns the status, title and advice of every error code. Used by the documentation and its test. */
export function errorTable(): Readonly<Record<ServerErrorCode, ErrorEntry>> {
  return table
}

export function refusalOfOperation(error: OperationError): ServerError {
  return new ServerError(error.code, error.message, { cause: error, extra: { ...error.extra } })
}
