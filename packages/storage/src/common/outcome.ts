import { StoreError } from '@joinery/sync/internal/store'

/** The result of one write. On failure, the caller's promise rejects with `error`. */
export type Outcome =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: StoreError }

export function refused(error: StoreError): Outcome {
  return { ok: false, error }
}

/** Runs one write. A `StoreError` fails only that write; other errors may leave it half done and fail the batch. */
export function runWrite<T>({ run }: { run(transaction: T): unknown }, transaction: T): Outcome {
  try {
    return { ok: true, value: run(transaction) }
  } catch (error) {
    if (error instanceof StoreError) return refused(error)
    throw error
  }
}
