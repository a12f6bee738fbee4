/**
 * Validates all changes before any is applied, because bundles are atomic. Each change is checked against its actor's
 * history: the changes in the document, followed by the earlier ones in the same bundle.
 */

import type { ActorId } from '../causality/actor.ts'
import { checksum32 } from '../codec/checksum.ts'
import { refuse } from '../errors.ts'
import { reusedActor } from '../kernel/codec.ts'
import { explain } from '../platform/platform.ts'
import { type CausalBuffer, keyOf } from './causal-buffer.ts'
import { type ChangeRecord, type Head, lastOf } from './change.ts'
import type { Past } from './past.ts'

/** The document state that changes are validated against. */
export interface History {
  readonly incarnation: string | undefined
  /** The local actor. New incoming changes under this id are rejected. Undefined while saved state is loading. */
  readonly own: ActorId | undefined
  readonly past: Pick<Past, 'known' | 'reach' | 'checkOf'>
  /** Returns the applied change that ends at counter `last`, if it is still in the log. */
  logged(actor: ActorId, last: number): Uint8Array | undefined
  readonly buffer: CausalBuffer
  /** Reads a change's payload and throws if it is malformed. */
  read(change: ChangeRecord): unknown
}

/** Validates a batch. Throws `CORE_INCARNATION_MISMATCH`, `CORE_ACTOR_*`, `CORE_DECODE_*`, `CORE_BUFFER_FULL`. */
export function checkChanges(changes: readonly ChangeRecord[], history: History): void {
  const { incarnation, buffer } = history
  const heads = new Map<ActorId, ChangeRecord>()
  const blocked = new Map<string, ChangeRecord>()
  const reserved = new Map<ActorId, number>()
  let blockedBytes = 0
  const knownOf = (actor: ActorId): number => {
    const head = heads.get(actor)
    return head ? lastOf(head.header) : history.past.known(actor)
  }
  const isMet = ({ actor, counter }: Head): boolean =>
    Math.max(knownOf(actor), history.past.reach(actor), reserved.get(actor) ?? 0) >= counter
  for (const change of changes) {
    const { header } = change
    if (header.incarnation !== incarnation) otherIncarnation()
    if (!isNews(change, heads.get(header.actor), history)) continue
    history.read(change)
    const follows = header.first === knownOf(header.actor) + 1
    if (follows && header.deps.every(isMet)) {
      if (header.standsFor && !isMet(header.standsFor)) reserved.set(header.standsFor.actor, header.standsFor.counter)
      heads.set(header.actor, change)
      continue
    }
    const key = keyOf(change)
    const waiting = buffer.duplicateOf(change)
    const duplicate = waiting ?? blocked.get(key)
    if (duplicate && duplicate.check !== change.check) forked()
    if (!duplicate) blockedBytes += change.bytes.length
    if (!waiting) blocked.set(key, change)
  }
  buffer.requireRoom(blocked.size, blockedBytes)
}

/** Checks a change against its actor's chain, which ends at `head`. Returns false if it is already known. */
function isNews(change: ChangeRecord, head: ChangeRecord | undefined, history: History): boolean {
  const { header } = change
  const { actor, first, previous } = header
  const here = history.past.known(actor)
  const known = head ? lastOf(head.header) : here
  if (actor === history.own && lastOf(header) > here) reusedActor()
  if (lastOf(header) <= known) {
    const check = checkAt(lastOf(header), actor, head, history)
    if (check !== undefined && check !== change.check) forked()
    return false
  }
  if (first <= known || (first === known + 1 && previous !== checkAt(known, actor, head, history))) forked()
  return true
}

/** Returns the checksum of the actor's change ending at `last`, or undefined if it is no longer in the log. */
function checkAt(
  last: number,
  actor: ActorId,
  head: ChangeRecord | undefined,
  { past, logged }: History,
): number | undefined {
  if (head && last === lastOf(head.header)) return head.check
  if (last === past.known(actor)) return past.checkOf(actor)
  const change = logged(actor, last)
  return change && checksum32(change)
}

export function forked(): never {
  return refuse('CORE_ACTOR_FORKED', explain('duplicate actor id with two histories'))
}

export function otherIncarnation(): never {
  return refuse('CORE_INCARNATION_MISMATCH', explain('document incarnation mismatch'))
}
