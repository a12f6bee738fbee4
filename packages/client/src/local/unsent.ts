/** Tells a device's own pending changes from the provisional changes of others. */
import { type ActorId, isSeedActor, openChange, replicaOf } from '@joinery/core'

/** Whether a node sends an actor's pending changes. Otherwise they are provisional changes of another device. */
export function isOfNode(actor: ActorId, node: string): boolean {
  return replicaOf(actor) === node || isSeedActor(actor)
}

export const isMadeBy = (change: Uint8Array, node: string): boolean => isOfNode(openChange(change).header.actor, node)
