import { StoreError } from '@joinery/sync/internal/store'

/** What came of one write. `error` is what the caller gets. */
export type Outcome =
  | { readonly ok: true; readonly value: unknown }
  | { readonly ok: false; readonly error: StoreError }

export function refused(error: StoreError): Outcome {
  return { ok: false, error }
}

/** Runs one write of a group. A refusal is its outcome; any other error fails the group, because half of the write may be in it. */
export function runWrite<T>({ run }: { run(transaction: T): unknown }, transaction: T): Outcome {
  try {
    return { ok: true, value: run(transaction) }
  } catch (error) {
    if (error instanceof StoreError) return refused(error)
    throw error
  }
}
