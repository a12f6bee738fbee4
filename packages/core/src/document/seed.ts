/**
 * A seed is initial content that replicas can create independently without duplicating it on merge. It is a first
 * change that is byte-identical on every replica, with a [content-addressed actor](content-actor.ts).
 */

import type { ActorId } from '../causality/actor.ts'
import { isSeedActor, SEED_REPLICA } from '../causality/reserved-actors.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { noteSeed } from '../platform/uses.ts'
import { BareDoc } from './bare-doc.ts'
import { type Change, openChange } from './change.ts'
import { CONTENT_MICROS, changeBy, contentActor, isNamedByContent, NOWHERE, unnamedActor } from './content-actor.ts'
import { type NoPromise, refusePromise } from './no-promise.ts'
import type { FieldSpecs, Fields, Schema } from './schema.ts'

/** Initial content of documents. */
export interface Seed<S extends FieldSpecs = FieldSpecs> {
  /** The schema that the content was written for. */
  readonly schema: Schema<S>
  /** The actor of the seed's change, derived from a hash of its content. */
  readonly actor: ActorId
  /** Encodes the seed as a change for the given incarnation. Apply it before any other change. */
  change(incarnation: string): Uint8Array
}

/** Runs `fill`, and names its change by its content. `defineSeed` adds what a client needs when seeds differ. */
export function makeSeed<S extends FieldSpecs, R>(
  schema: Schema<S>,
  fill: (root: Fields<S>) => R & NoPromise<R>,
): Seed<S> {
  noteSeed()
  const change = makeUnnamed(schema, fill)
  if (isTooLong(change)) refuse('CORE_LIMIT_EXCEEDED', 'limits.seedBytesMax exceeded')
  const actor = contentActor(change)
  if (contentActor(makeUnnamed(schema, fill)) !== actor) {
    refuse('CORE_PRECONDITION_FAILED', 'a seed must be deterministic: avoid random ids and the clock')
  }
  return { schema, actor, change: (incarnation) => changeBy(actor, change, incarnation) }
}

function makeUnnamed<S extends FieldSpecs, R>(schema: Schema<S>, fill: (root: Fields<S>) => R & NoPromise<R>): Change {
  const doc = new BareDoc<S>({ schema, actor: unnamedActor(SEED_REPLICA), incarnation: NOWHERE })
  const change = doc.change((root) => refusePromise(fill(root)), { timeMicros: CONTENT_MICROS })
  return openChange(change ?? refuse('CORE_PRECONDITION_FAILED', 'the seed is empty'))
}

function isTooLong({ bytes, payloadAt }: Change): boolean {
  return bytes.length - payloadAt > limits.seedBytesMax
}

/** Whether a change is a genuine seed: its content must match the hash in its actor id. */
export function isSeed(change: Change): boolean {
  const { actor, deps } = change.header
  if (isTooLong(change) || !isSeedActor(actor)) return false
  return deps.length === 0 && change.actors.length === 1 && isNamedByContent(change)
}
