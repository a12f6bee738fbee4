import type { StoreError } from '@joinery/sync'
import type { Write } from '../common/adapter.ts'
import { type Outcome, refused, runWrite } from '../common/outcome.ts'
import type { SqliteTransaction } from './transaction.ts'

type Writes = readonly Write<SqliteTransaction>[]

/** Distinguishes the failure of a single write from a failure of the transaction itself. */
class WriteFault extends Error {}

/**
 * Stores writes with `attempt`, which passes each to `runOne` in one transaction and rolls back if that throws.
 *
 * A write that throws a `StoreError` has changed nothing, so the others proceed. If a write fails midway, each write is
 * retried separately, so that only the faulty one fails. A failed COMMIT indicates a disk problem and fails them all.
 */
export function isolateFaults(
  writes: Writes,
  attempt: (writes: Writes) => readonly Outcome[],
  toFailure: (error: unknown, doing: string) => StoreError,
): readonly Outcome[] {
  try {
    return attempt(writes)
  } catch (error) {
    const isCulprit = error instanceof WriteFault
    if (isCulprit && writes.length > 1) return writes.flatMap((write) => isolateFaults([write], attempt, toFailure))
    const failure = toFailure(isCulprit ? error.cause : error, 'the transaction failed')
    return writes.map(() => refused(failure))
  }
}

export function runOne(write: Write<SqliteTransaction>, transaction: SqliteTransaction): Outcome {
  try {
    return runWrite(write, transaction)
  } catch (cause) {
    throw new WriteFault('a write failed partway through', { cause })
  }
}
