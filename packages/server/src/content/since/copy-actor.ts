/** Chooses the actor that the server uses to edit a copy of an earlier document version. */
import type { Actor, Doc } from '@joinery/core'
import { copyActorOf } from '../../documents/successor.ts'

/**
 * Returns the first derived actor that has written nothing since `past`, because an actor's changes must be sequential.
 * A back end that reads before each write always gets the same actor. These actors are derived from the document's
 * actor, so clients cannot use them and they change whenever the store may have lost changes.
 */
export function copyActor(present: Doc, past: Doc): Actor {
  for (let number = 0; ; number += 1) {
    const actor = copyActorOf(present.actor, number)
    if (present.known(actor.id) === past.known(actor.id)) return actor
  }
}
