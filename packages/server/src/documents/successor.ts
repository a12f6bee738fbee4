/**
 * Derives a new server actor for a document that was lost or has lost changes. Devices may still hold changes by the
 * old actor. If the server kept that actor, it would reject those changes and reuse their dots.
 */
import { type Actor, type ActorId, type Doc, parseActorId, replicaOf } from '@joinery/core'
import { SUCCESSOR_MARK } from '@joinery/core/internal'
import { sha256 } from '../sha256.ts'

const HASH_LENGTH = 8

/**
 * Returns a successor actor that is unique to the server and the reason, and stable across restarts.
 * @param reason the time of the loss, or a label for some other purpose that needs a second actor.
 */
export function successorOf({ id, clock }: Actor, reason: number | string): Actor {
  const hash = sha256('base64url', `${id}\n${reason}`).slice(0, HASH_LENGTH)
  return { id: parseActorId(`${replicaOf(id)}${SUCCESSOR_MARK}${hash}`), clock }
}

/** Returns one of the actors with which a server edits copies of earlier versions. They are used in order. */
export function copyActorOf(actor: Actor, number: number): Actor {
  return successorOf(actor, `copy ${number}`)
}

/** Returns the id of a server's actor, and those of its actors for copies that have written to the document. */
export function withCopyActors(actor: Actor, doc: Doc): ActorId[] {
  const ids = [actor.id]
  for (let number = 0; doc.known(copyActorOf(actor, number).id) > 0; number += 1)
    ids.push(copyActorOf(actor, number).id)
  return ids
}

/** The mark identifies a server actor even if all of its changes are lost. */
export function isSuccessor(actor: ActorId): boolean {
  return actor.endsWith(SUCCESSOR_MARK, actor.length - HASH_LENGTH)
}
