/**
 * Seeds: initial content that any number of replicas can create by themselves, and that is there once when they meet. A seed is a first change
 * that everybody makes byte for byte, with an [author that is named by it](content-actor.ts).
 */
import { type ActorId, replicaOf } from '../causality/actor.ts'
import { SEED_REPLICA } from '../causality/reserved-actors.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { type Change, openChange } from './change.ts'
import { CONTENT_MICROS, changeBy, contentActor, isNamedByContent, NOWHERE, unnamedActor } from './content-actor.ts'
import { SchemaDoc } from './doc.ts'
import { type NoPromise, refusePromise } from './no-promise.ts'
import type { FieldSpecs, Fields, Schema } from './schema.ts'
import { separateSeed } from './separate-seed.ts'

/** Initial content of documents. */
export interface Seed<S extends FieldSpecs = FieldSpecs> {
  readonly schema: Schema<S>
  /** The author of the change. */
  readonly actor: ActorId
  /** The change for a document of this incarnation, to be applied before any other. */
  change(incarnation: string): Uint8Array
}

const SEPARATE: unique symbol = Symbol.for('joinery.separate')

/** `separateSeed`, which is reached through a seed, so that pages without seeds do not contain it. */
export function separatorOf(seed: Seed | undefined): typeof separateSeed | undefined {
  return (seed as { readonly [SEPARATE]?: typeof separateSeed } | undefined)?.[SEPARATE]
}

/**
 * Defines the initial content of documents with a schema. `fill` must do the same on every device and at any time: no random ids, no clock.
 * Throws `CORE_PRECONDITION_FAILED` where it did something else when it was called again, or nothing at all, and `CORE_LIMIT_EXCEEDED`.
 */
export function defineSeed<S extends FieldSpecs, R>(
  schema: Schema<S>,
  fill: (root: Fields<S>) => R & NoPromise<R>,
): Seed<S> {
  const change = openChange(makeUnnamed(schema, fill))
  if (isTooLong(change)) refuse('CORE_LIMIT_EXCEEDED', 'above limits.seedBytesMax')
  const actor = contentActor(change)
  if (contentActor(openChange(makeUnnamed(schema, fill))) !== actor) {
    refuse('CORE_PRECONDITION_FAILED', 'a seed must be the same each time: it has random ids, or the time')
  }
  const seed = { schema, actor, change: (incarnation: string) => changeBy(actor, change, incarnation) }
  return Object.assign(seed, { [SEPARATE]: separateSeed })
}

function makeUnnamed<S extends FieldSpecs, R>(
  schema: Schema<S>,
  fill: (root: Fields<S>) => R & NoPromise<R>,
): Uint8Array {
  const doc = new SchemaDoc<S>({ schema, actor: unnamedActor(SEED_REPLICA), incarnation: NOWHERE })
  const change = doc.change((root) => refusePromise(fill(root)), { timeMicros: CONTENT_MICROS })
  return change ?? refuse('CORE_PRECONDITION_FAILED', 'the seed is empty')
}

function isTooLong({ bytes, payloadAt }: Change): boolean {
  return bytes.length - payloadAt > limits.seedBytesMax
}

/** Whether a change is a seed, and not just under the name of one. */
export function isSeed(change: Change): boolean {
  const { actor, deps } = change.header
  if (isTooLong(change) || replicaOf(actor) !== SEED_REPLICA) return false
  return deps.length === 0 && change.actors.length === 1 && isNamedByContent(change)
}
