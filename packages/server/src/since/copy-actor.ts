/** The actors under which a server writes to copies of earlier versions. */
import { createHash } from 'node:crypto'
import { type Actor, actorId, type Doc, replicaOf } from '@joinery/core'

const EPOCH_BYTES = 12

/**
 * The changes of an actor follow one another, so a copy needs an actor that has written nothing after its version. The
 * first such one is taken: a back end that reads before it writes always gets the same. All derive from the actor of
 * the document, and so change whenever that does because the store may have lost changes.
 */
export function copyActor(present: Doc, past: Doc): Actor {
  const { id: own, clock } = present.actor
  for (let number = 0; ; number += 1) {
    const epoch = createHash('sha256').update(`${own}\ncopy ${number}`).digest().subarray(0, EPOCH_BYTES)
    const id = actorId(replicaOf(own), epoch)
    if (present.known(id) === past.known(id)) return { id, clock }
  }
}
