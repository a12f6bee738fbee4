/** Client errors. Each has a stable code and, if the server sent one, the original problem document. */

import type { JsonValue } from '@joinery/core'
import { shortMessage } from '@joinery/core/internal'

/** An RFC 9457 error response from the server. Its `/openapi.json` lists the `code` values of each route. */
export interface Problem {
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  readonly code: string
  /** The HTTP status code of the response. */
  readonly status: number
  /** A short summary of this kind of error. */
  readonly title?: string
  /** What went wrong in this request. */
  readonly detail?: string
  /** What to do about the error. */
  readonly advice?: string
  readonly [extra: string]: JsonValue | undefined
}

/** The client's error codes, each with its advice. */
const table = {
  CLIENT_ARGUMENT: 'An argument or option is malformed; nothing was queued.',
  CLIENT_OP_INVALID: 'An operation is invalid for its type; nothing was queued.',
  CLIENT_QUEUE_FULL: 'The queue is full: sync, or retry or discard refused requests, then push again.',
  CLIENT_QUEUE_LOCKED: 'Another client has this queue open: use one process per queue.',
  CLIENT_QUEUE_FOREIGN: 'The queue has a different node, tenant or format: open the queue for this node.',
  CLIENT_QUEUE_CORRUPT: 'The queue is corrupt beyond crash recovery: restore it or move it aside.',
  CLIENT_QUEUE_IO: 'The queue could not be read or written: free up space, then reopen the client.',
  CLIENT_OFFLINE: 'The server is unreachable, or refused temporarily (see `problem`). Edits are kept and sent later.',
  CLIENT_BAD_ANSWER: 'The response is not from a Joinery server: check the URL and any proxies.',
  CLIENT_REFUSED: 'The server refused the request: see `problem`, or for an edit `cause` and `doc.refused`.',
  CLIENT_UNRESOLVED: 'The request refers to an element that was never stored, or has changed.',
  CLIENT_NOT_REFUSED: 'There is no refused request with this handle.',
  CLIENT_CLOSED: 'The client was closed.',
  CLIENT_NOT_READY: 'The document is not loaded yet: wait for `ready`.',
  CLIENT_STORAGE: 'Local storage could not be read or written: free up space, or see `cause`.',
  CLIENT_STORAGE_FULL: 'This device is full: free up space so that edits can be saved and sent.',
  CLIENT_STORAGE_LOCKED: 'Another tab or process has the storage open: close it, or use that one.',
  CLIENT_STORAGE_DAMAGED:
    'Local storage is corrupt: forget the document or clear the storage, then reload from the server.',
  CLIENT_STORAGE_FOREIGN: 'The storage belongs to another node (see `cause`): each device needs its own.',
  CLIENT_DOCUMENT_OPEN: 'The document is open, here or in another tab: close it first.',
  CLIENT_UNSENT: 'The server lacks some edits: await `saved()` first, or pass `unsent: "drop"` to `forget`.',
  CLIENT_UNAUTHENTICATED: 'The server refused the key: pass a valid one, or a function if it expires.',
  CLIENT_READ_ONLY: 'You may not change this document: see `doc.access`.',
  CLIENT_QUOTA_EXCEEDED:
    'The tenant has reached a quota, or the server is full: edits are kept and sent once there is room.',
} as const

/** The stable error codes of the client. */
export type ClientErrorCode = keyof typeof table

/** An error thrown or reported by the client. `problem` is set if the server sent an error response. */
export class ClientError extends Error {
  /** The name of the error class, as shown in stack traces. */
  override readonly name = 'ClientError'
  /** Identifies the cause. Test this rather than the message, whose wording may change. */
  declare readonly code: ClientErrorCode
  /** The server's error response. */
  declare readonly problem: Problem | undefined

  constructor(
    code: ClientErrorCode,
    message: string,
    options: { readonly cause?: unknown; readonly problem?: Problem } = {},
  ) {
    super(message, { cause: options.cause })
    this.code = code
    this.problem = options.problem
  }
}

/** Returns the advice for every error code. */
export function clientErrorTable(): Readonly<Record<ClientErrorCode, string>> {
  return table
}

/** Throws a `ClientError`. */
export function refuse(code: ClientErrorCode, message: string = shortMessage(code)): never {
  throw new ClientError(code, message)
}

/** Throws `CLIENT_READ_ONLY`. */
export function refuseReadOnly(reason: string): never {
  throw new ClientError('CLIENT_READ_ONLY', reason)
}

/** Creates the `CLIENT_QUOTA_EXCEEDED` error, which reports that edits are on hold. */
export function quotaError(message: string): ClientError {
  return new ClientError('CLIENT_QUOTA_EXCEEDED', message)
}

/** Whether an error is `CLIENT_READ_ONLY`, which `doc.change()` throws for a read-only document. */
export function isReadOnly(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'CLIENT_READ_ONLY'
}

/** Wraps a queue failure in a `ClientError`, unless it already is one. */
export function queueError(error: unknown, doing: string, code: ClientErrorCode = 'CLIENT_QUEUE_IO'): ClientError {
  if (error instanceof ClientError) return error
  return new ClientError(code, `${doing}: ${error instanceof Error ? error.message : String(error)}`, { cause: error })
}
