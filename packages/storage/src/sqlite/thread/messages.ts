/** The messages between a store and its thread. Errors are taken apart, because cloning drops their class and code. */
import type { DamagedRecord, StoreErrorCode } from '@joinery/sync'
import { DamagedRecordError, DamagedStoreError, MissingDriverError, StoreError } from '@joinery/sync/internal/store'
import type { Written } from '../journal/database-calls.ts'
import type { CallName } from './database.ts'

export type Request = readonly [id: number, name: CallName | 'open', args: readonly unknown[]]

export type Reply =
  | { readonly type: 'result'; readonly id: number; readonly value: unknown }
  | { readonly type: 'error'; readonly id: number; readonly error: SentError }
  | { readonly type: 'lost'; readonly error: SentError }
  | { readonly type: 'warning'; readonly message: string; readonly name: string }

type Kind = 'DamagedStoreError' | 'MissingDriverError' | 'StoreError'
const classes: Record<Kind, typeof StoreError> = { DamagedStoreError, MissingDriverError, StoreError }

export interface SentError {
  readonly kind: Kind
  readonly code: StoreErrorCode
  readonly message: string
  readonly record: DamagedRecord | undefined
  /** The error of the driver or the file system, and its fields. */
  readonly cause: readonly [Error, object] | undefined
}

export function sendError(error: StoreError): SentError {
  const { code, message, cause } = error
  return {
    kind: (Object.keys(classes) as Kind[]).find((kind) => error instanceof classes[kind])!,
    code,
    message,
    record: error instanceof DamagedRecordError ? error.record : undefined,
    cause: cause instanceof Error ? [cause, { ...cause }] : undefined,
  }
}

export function receiveError({ kind, code, message, record, cause }: SentError): StoreError {
  const error = record ? new DamagedRecordError(record) : new classes[kind](code, message)
  return cause ? Object.assign(error, { cause: Object.assign(...cause) }) : error
}

/** Converts the errors in the result of the call `write`, the only result that has any. */
export function mapErrors<From, To>(written: unknown, convert: (error: From) => To): unknown {
  const { outcomes, ...rest } = written as Written
  return { ...rest, outcomes: outcomes.map((one) => (one.ok ? one : { ok: false, error: convert(one.error as From) })) }
}
