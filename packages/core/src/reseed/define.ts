import { PLAN } from '../document/migration-plan.ts'
import type { NoPromise } from '../document/no-promise.ts'
import { RESEED } from '../document/reseeder.ts'
import type { FieldSpecs, Fields, Schema } from '../document/schema.ts'
import { makeSeed, type Seed } from '../document/seed.ts'
import { joinSeeds } from './join.ts'
import { lateSeed } from './late-seed.ts'
import { reseed, resume } from './reseed.ts'

/**
 * Defines the initial content of documents. If a device edits a document that the server turns out to have with another
 * seed, its edits are repeated on the stored content. `fill` must be deterministic: no random ids, no clock. Throws
 * `CORE_PRECONDITION_FAILED` if two runs differ or write nothing, and `CORE_LIMIT_EXCEEDED` for an oversized seed.
 */
export function defineSeed<S extends FieldSpecs, R>(
  schema: Schema<S>,
  fill: (root: Fields<S>) => R & NoPromise<R>,
): Seed<S> {
  const seed = makeSeed<S, R>(schema, fill)
  return Object.assign(seed, { [RESEED]: { reseed, resume, join: joinSeeds }, [PLAN]: lateSeed(seed) })
}
