/**
 * Tells whether the copy that repairs a document also has changes that a restore lost. Damage to the log leaves the
 * grants intact, but a restore rolls them back, and after the repair no device could reveal that any more.
 */
import { type Actor, type ActorId, openChange } from '@joinery/core'
import type { DocumentHead, From } from '@joinery/sync'
import type { Arrived } from '../documents/attributes.ts'
import { isServerActor } from '../documents/recovery.ts'
import { withCopyActors } from '../documents/successor.ts'
import type { Salvage } from './salvage.ts'

interface Evidence {
  /** The actor with which this server writes to the document. A restored store gets a new one. */
  readonly ownActor: Actor
  /** Whether a device has reported a position that `isForeignPosition`. */
  readonly hasForeignPosition: boolean
}

/** Whether a device has followed another log than the document's present one. */
export function isForeignPosition(from: From, head: DocumentHead, storeId: string): boolean {
  return from.by === 'position' && (from.storeId !== storeId || from.version > head.version)
}

/**
 * Returns the authors of the recovered changes that a restore may have lost. In doubt, they count as lost.
 * @param content includes the device's copy.
 */
export function authorsLostInRestore(content: Salvage, arrived: readonly Arrived[], evidence: Evidence): ActorId[] {
  const authors = unprovenAuthors(content, arrived)
  const own = withCopyActors(evidence.ownActor, content.doc)
  const isFormerServer = (actor: ActorId) => !own.includes(actor) && isServerActor(actor, content.arrivals)
  return evidence.hasForeignPosition || authors.some(isFormerServer) ? authors : []
}

/** Returns the authors of recovered changes, unless an intact log entry proves that this store had those changes. */
function unprovenAuthors({ doc, blocked }: Salvage, arrived: readonly Arrived[]): ActorId[] {
  const unproven = new Map(arrived.map(([actor, , last]) => [actor, last]))
  for (const { change } of blocked) {
    const { actor, first, length, deps } = openChange(change).header
    for (const dot of [{ actor, counter: first + length - 1 }, ...deps]) {
      if (unproven.get(dot.actor) === dot.counter) unproven.delete(dot.actor)
    }
  }
  // A store that had all heads also had everything before them.
  return doc.heads().some(({ actor }) => unproven.has(actor)) ? [...unproven.keys()] : []
}
