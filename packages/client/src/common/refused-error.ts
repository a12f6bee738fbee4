/** Errors for callers that are waiting for the server to store their changes. */

import { explain } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'

export function closedError(): ClientError {
  const message =
    explain('closed before the server confirmed the edit: with storage, it is sent later') ??
    'closed before the server confirmed the edit'
  return new ClientError('CLIENT_CLOSED', message)
}

/** @param refusal the server's refusal, or a stashed edit, which has the same `code` and `message` fields. */
export function refusedError(refusal: { readonly code: string; readonly message: string } | undefined): ClientError {
  const message = refusal === undefined ? 'the edits were dropped' : `${refusal.code}: ${refusal.message}`
  return new ClientError('CLIENT_REFUSED', message, { cause: refusal })
}
