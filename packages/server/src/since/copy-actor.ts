/** The actors under which a server writes to copies of earlier versions. */
import type { Actor, Doc } from '@joinery/core'
import { successorOf } from '../documents/successor.ts'

/**
 * The changes of an actor follow one another, so a copy needs an actor that has written nothing after its version. The
 * first such one is taken: a back end that reads before it writes always gets the same. All derive from the actor of
 * the document, and so change whenever that does because the store may have lost changes. As successors, they
 * are closed to clients.
 */
export function copyActor(present: Doc, past: Doc): Actor {
  for (let number = 0; ; number += 1) {
    const actor = successorOf(present.actor, `copy ${number}`)
    if (present.known(actor.id) === past.known(actor.id)) return actor
  }
}
