/**
 * Names the actor that repeats some edits. Tabs that repeat them with the same dots choose the same name, so later
 * edits in one tab fit the changes of the other. The end of the name marks the first edit, to show it was repeated.
 */
import { type ActorId, actorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { sha256 } from '../codec/sha256.ts'
import { encodeUtf8 } from '../codec/utf8.ts'
import { type Change, openChange } from '../document/change.ts'

/** A level overwrites all but the last 10 characters of an epoch. */
const NAME_LENGTH = 10
const MARK_LENGTH = 5

const hashed = (node: ReplicaId, text: string): ActorId => actorId(node, sha256(encodeUtf8(text)).subarray(0, 12))

/** Leaves out the header, which changes with the incarnation and with a corrected clock. */
const identityOf = ({ header, bytes, payloadAt }: Change): string =>
  `${header.actor}:${header.first}:${bytes.subarray(payloadAt).toBase64()}`

const markOf = (node: ReplicaId, first: Change | undefined): string =>
  hashed(node, first ? identityOf(first) : '').slice(-MARK_LENGTH)

/** @param changes the result of repeating the edits, under any name. Without them, the name is a placeholder. */
export function repeatingActor(
  node: ReplicaId,
  edits: readonly Uint8Array[],
  changes?: readonly Uint8Array[],
): ActorId {
  const opened = edits.map((bytes) => openChange(bytes))
  const lengths = changes?.map((bytes) => openChange(bytes).header).filter(({ actor }) => replicaOf(actor) === node)
  const name = hashed(node, `${opened.map(identityOf)} ${lengths?.map(({ length }) => length)}`)
  return (name.slice(0, -MARK_LENGTH) + markOf(node, opened[0])) as ActorId
}

export const isSameName = (a: ActorId, b: ActorId): boolean => a.slice(-NAME_LENGTH) === b.slice(-NAME_LENGTH)

export const hasSameMark = (a: ActorId, b: ActorId): boolean => a.slice(-MARK_LENGTH) === b.slice(-MARK_LENGTH)

/** Returns the one among some actors that has repeated the edits which begin with `first`. */
export function repeaterOf(actors: Iterable<ActorId>, node: ReplicaId, first: Change): ActorId | undefined {
  const mark = markOf(node, first)
  return [...actors].find((actor) => replicaOf(actor) === node && actor.endsWith(mark))
}
