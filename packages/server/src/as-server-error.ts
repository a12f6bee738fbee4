/** Converts any error to an error that the server can send to a client. */
import { CoreError, type CoreErrorCode } from '@joinery/core'
import { HttpError, Refusal } from '@joinery/http'
import { DamagedRecordError, StoreError } from '@joinery/sync'
import { ServerError, type ServerErrorCode } from './errors.ts'
import { DamageError } from './recovery/errors.ts'

/** Core errors that a request can cause. Any other core error is an internal failure. */
const coreCodes: Partial<Record<CoreErrorCode, ServerErrorCode>> = {
  CORE_VALUE_INVALID: 'VALUE_INVALID',
  CORE_LIMIT_EXCEEDED: 'LIMIT_EXCEEDED',
  CORE_VALUE_UNSAFE: 'LIMIT_EXCEEDED',
  CORE_POSITION_INVALID: 'POSITION_INVALID',
  CORE_PRECONDITION_FAILED: 'PRECONDITION_FAILED',
  CORE_SCHEMA_INVALID: 'OP_INVALID',
  CORE_ID_INVALID: 'ID_INVALID',
}

/** Transient store errors, after which the write can be retried. */
const retryable: ReadonlySet<string> = new Set(['STORE_BUSY', 'STORE_CONFLICT'])

/** Error codes meaning that the store, or the connection to it, has failed. */
const unreachable: ReadonlySet<string> = new Set([
  'STORE_IO',
  'STORE_UNKNOWN',
  'STORE_LOCKED',
  'STORE_FULL',
  'STORE_GONE',
  'STORE_UNFINISHED',
])

const FULL = { title: 'The store is full', advice: 'Once there is room, retry with the same Idempotency-Key.' }

/** An unexpected error becomes `INTERNAL`; its cause is only logged. */
export function asServerError(error: unknown): Refusal {
  // Rewrap the error so that it gets this server's titles and advice.
  if (error instanceof HttpError) return new ServerError(error.code, error.message, error)
  if (error instanceof Refusal) return error
  if (error instanceof CoreError) {
    const code = coreCodes[error.code]
    if (code !== undefined) return new ServerError(code, error.message, { cause: error })
  }
  if (error instanceof StoreError) {
    if (error instanceof DamagedRecordError) {
      return new DamageError('STORE_DAMAGED', 'stored data that this request needs is damaged', { cause: error })
    }
    if (retryable.has(error.code)) {
      return new ServerError('OVERLOADED', 'too many writes are waiting for the store; the request was not applied', {
        cause: error,
      })
    }
    if (unreachable.has(error.code)) {
      const isFull = error.code === 'STORE_FULL'
      const state = isFull ? 'is full' : 'failed'
      return new ServerError('STORE_UNAVAILABLE', `the store ${state}; the request may or may not have been applied`, {
        ...(isFull && { words: FULL }),
        cause: error,
      })
    }
    if (error.code === 'STORE_CLOSED') {
      return new ServerError('SHUTTING_DOWN', 'the store is closed; the request was not applied', { cause: error })
    }
  }
  return new ServerError('INTERNAL', 'unexpected error; search the server log for this requestId', { cause: error })
}
