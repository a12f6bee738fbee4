/** Compares provisional changes with what the server has stored under the same dots. */
import { type ActorId, CoreError, type FieldSpecs, isSnapshot, openChange, replicaOf } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import type { LocalCopy } from '../local/local-copy.ts'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'
import { isSame } from '../local/stored-document.ts'
import { changesIn, endOf, reachOf } from './changes.ts'
import type { Journal } from './journal.ts'

export interface Comparison {
  readonly confirmed: readonly LocalChange[]
  /** Changes whose dots the server has with other content. */
  readonly contradicted: readonly LocalChange[]
}

export function compare<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  journal: Journal<S>,
  provisional: readonly LocalChange[],
  update: Uint8Array,
): Comparison {
  if (!isSnapshot(update)) return compareChanges(provisional, changesIn(update))
  const reach = reachOf(update)
  const reached = provisional.filter(({ actor, first }) => first <= reach.get(actor))
  const agrees = reached.length === 0 || agreesWith(copy, journal, update)
  return agrees ? { confirmed: reached, contradicted: [] } : { confirmed: [], contradicted: reached }
}

export function compareChanges(provisional: readonly LocalChange[], stored: readonly Uint8Array[]): Comparison {
  const reach = new Map<string, number>()
  const byName = new Map<string, Uint8Array>()
  for (const bytes of stored) {
    const end = endOf(bytes)
    reach.set(end.actor, end.last)
    byName.set(nameOf(end), bytes)
  }
  const confirmed: LocalChange[] = []
  const contradicted: LocalChange[] = []
  for (const change of provisional) {
    if (change.first > (reach.get(change.actor) ?? 0)) continue
    const bytes = byName.get(nameOf(change))
    if (bytes && isSame(bytes, change.bytes)) confirmed.push(change)
    else contradicted.push(change)
  }
  return { confirmed, contradicted }
}

/** A snapshot has no changes to compare, so the document is built with and without those that it should contain. */
function agreesWith<S extends FieldSpecs>(copy: LocalCopy<S>, journal: Journal<S>, snapshot: Uint8Array): boolean {
  const { pending } = copy.state
  const reach = reachOf(snapshot)
  const rest = pending.filter(({ actor, first }) => first > reach.get(actor)).map(({ bytes }) => bytes)
  const encoded = (parts: readonly Uint8Array[]): Uint8Array => copy.load(parts, copy.drawActor()).snapshot()
  try {
    return isSame(encoded([...journal.parts, snapshot]), encoded([snapshot, ...journal.without(pending), ...rest]))
  } catch (error) {
    // The histories have forked, or unknown types prevent the comparison.
    if (error instanceof CoreError) return false
    throw error
  }
}

/**
 * Returns the actors whose changes their author has repeated under a new actor. A device sends its changes in order, so
 * those that its new actor has overtaken on the way to the server will never arrive.
 *
 * @param doc the document before the update.
 */
export function repeatedIn(
  update: Uint8Array,
  doc: Pick<BareDoc, 'known'>,
  provisional: readonly LocalChange[],
): Set<ActorId> {
  const reach = reachOf(update)
  const renewed = new Set([...reach.entries()].flatMap(([actor]) => (doc.known(actor) === 0 ? replicaOf(actor) : [])))
  // Stand-ins overtake the edits that they serve.
  for (const { header } of renewed.size > 0 ? changesIn(update).map(openChange) : [])
    if (header.standsFor) renewed.delete(replicaOf(header.actor))
  const repeated = new Set<ActorId>()
  for (const { actor, first } of provisional.toReversed()) {
    const isStored = first <= reach.get(actor)
    if (isStored && first === 1) renewed.add(replicaOf(actor))
    else if (!isStored && renewed.size > 0 && renewed.has(replicaOf(actor))) repeated.add(actor)
  }
  return repeated
}
