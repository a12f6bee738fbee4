/**
 * Reclaims credits that a node held before its store was restored, copied or moved. Only the former actor can transfer
 * them, so this node writes a change on its behalf. If the old store is still in use, or other nodes have later changes
 * from that actor, its history forks and the credits can be spent twice. Therefore only an operator who knows that the
 * old store is gone may request this.
 */
import { type ActorId, boundedCounter, Doc, replicaOf } from '@joinery/core'
import { isRenamedActor } from '@joinery/sync/replication'

const spec = boundedCounter()

/** Returns changes that transfer all credits from this node's former actors to its current actor. */
export function transfersFromFormerActors(now: Doc): Uint8Array[] {
  const { id: current, clock } = now.actor
  const snapshot = now.snapshot()
  return formerActors(now).flatMap((id) => {
    const doc = Doc.load(snapshot, { actor: { id, clock } }) as Doc
    const change = doc.change(() => {
      for (const resource of Object.keys(doc.toJSON() as object)) {
        const counter = doc.field(resource, spec)
        const held = counter.rights()
        if (held > 0) counter.transfer(current, held)
      }
    })
    return change === undefined ? [] : [change]
  })
}

/** Returns this node's previous actors, except those renamed after a fork, which cannot transfer their credits. */
function formerActors(doc: Doc): ActorId[] {
  const { id } = doc.actor
  const all = [...doc.version().entries()].map(([actor]) => actor)
  return all.filter((actor) => actor !== id && replicaOf(actor) === replicaOf(id) && !isRenamedActor(actor))
}
