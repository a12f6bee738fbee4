/** Reads changes and their causal relations from headers alone. */
import {
  type ActorId,
  type ChangeRecord,
  type Dot,
  isSnapshot,
  openChange,
  openSnapshot,
  readBundle,
  readChangeRecord,
  VersionVector,
} from '@joinery/core'
import { KIND_BUNDLE } from '@joinery/core/internal'
import { type LocalChange, nameOf } from '../local/pending-changes.ts'

const isBundle = (part: Uint8Array): boolean => part[0] === KIND_BUNDLE

export const recordOf = ({ record, bytes }: LocalChange): ChangeRecord => record ?? readChangeRecord(bytes)

export const bytesOf = (changes: readonly LocalChange[]): Uint8Array[] => changes.map(({ bytes }) => bytes)

export function changesIn(part: Uint8Array): readonly Uint8Array[] {
  if (isSnapshot(part)) return []
  return isBundle(part) ? readBundle(part) : [part]
}

export function endOf(change: Uint8Array): Pick<LocalChange, 'actor' | 'last'> {
  const { actor, first, length } = openChange(change).header
  return { actor, last: first + length - 1 }
}

/** Returns the name of a single change, and an empty string for a bundle or snapshot. */
export function nameOfPart(part: Uint8Array): string {
  return isSnapshot(part) || isBundle(part) ? '' : nameOf(endOf(part))
}

/** Returns the last counter of each actor in a bundle or snapshot. */
export function reachOf(part: Uint8Array): VersionVector {
  if (isSnapshot(part)) return openSnapshot(part).version
  const ends = changesIn(part).map(endOf)
  return new VersionVector(new Map(ends.map(({ actor, last }) => [actor, last])))
}

/** Returns the first dot of each actor. */
export function beginningsOf(changes: readonly LocalChange[]): Dot[] {
  const firsts = new Map(changes.toReversed().map(({ actor, first }) => [actor, first]))
  return [...firsts].map(([actor, counter]) => ({ actor, counter }))
}

/** Returns `lost` and the provisional changes that may depend on them, because they name one of their authors. */
export function withDependents(provisional: readonly LocalChange[], lost: readonly LocalChange[]): Set<LocalChange> {
  const all = new Set(lost)
  const authors = new Set<ActorId>()
  for (const change of provisional) {
    if (recordOf(change).actors.some((actor) => authors.has(actor))) all.add(change)
    if (all.has(change)) authors.add(change.actor)
  }
  return all
}
