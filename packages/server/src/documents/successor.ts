/**
 * The actor of a server in a document that has lost changes, or was lost. Devices may still have changes of its earlier
 * actor. Under that actor the server would refuse them, and would use their dots a second time.
 */
import { createHash } from 'node:crypto'
import { type Actor, type ActorId, parseActorId, replicaOf } from '@joinery/core'

/** The first half of the epoch. It marks the actor as a server's even if all of its changes are lost. */
const MARK = '~repaired'
const HASH_LENGTH = 8

/**
 * Each server and each reason has its own successor, which is the same after a restart.
 * @param reason the time of the loss, or the name of another need for a second actor.
 */
export function successorOf({ id, clock }: Actor, reason: number | string): Actor {
  const hash = createHash('sha256').update(`${id}\n${reason}`).digest('base64url').slice(0, HASH_LENGTH)
  return { id: parseActorId(`${replicaOf(id)}${MARK}${hash}`), clock }
}

export function isSuccessor(actor: ActorId): boolean {
  return actor.endsWith(MARK, actor.length - HASH_LENGTH)
}
