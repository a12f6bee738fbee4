/** String ids for list elements and text code units. An id is the dot that created the element: `counter@actor`. */

import { type ActorId, parseActorId, replicaOf } from '../../causality/actor.ts'
import { dotActor, dotCounter, packDot } from '../../causality/dot.ts'
import { refuse } from '../../errors.ts'
import * as limits from '../../limits.ts'
import { explain } from '../../platform/platform.ts'
import type { Site } from '../site.ts'

export function formatElementId(site: Site, dot: number): string {
  return `${dotCounter(dot)}@${site.actors.id(dotActor(dot))}`
}

export const formatElementIds = (site: Site, first: number, count: number): string[] =>
  Array.from({ length: count }, (_, i) => formatElementId(site, first + i))

/** Parses an element id. Throws `CORE_POSITION_INVALID` if it is malformed or its actor is unknown. */
export function parseElementId(site: Site, id: string): number {
  return findElementId(site, id) ?? refuse('CORE_POSITION_INVALID', explain('no such element'))
}

/** Parses an element id. Returns undefined if its actor is unknown. Throws `CORE_POSITION_INVALID` if malformed. */
export function findElementId(site: Site, id: string): number | undefined {
  const split = typeof id === 'string' ? id.indexOf('@') : malformed(id)
  const counter = Number(id.substring(0, split))
  if (!Number.isInteger(counter) || counter < 1 || counter > limits.dotCounterMax) malformed(id)
  const actor = findAuthor(site, actorOf(id, split))
  return actor === undefined ? undefined : packDot(actor, counter)
}

/** Like `findElementId`, but returns undefined for a malformed id. Use it for untrusted input, such as a link. */
export function lookUpElementId(site: Site, id: string): number | undefined {
  try {
    return findElementId(site, id)
  } catch {
    // Treat a malformed id as not found.
    return undefined
  }
}

/**
 * Returns the index of an actor. Ids stored by a seed or migration contain a placeholder actor whose epoch is all
 * dashes. It resolves to the only actor with that replica id, or to undefined if there are several.
 */
function findAuthor({ actors }: Site, actor: ActorId): number | undefined {
  const named = actors.find(actor)
  if (named !== undefined || !/^joinery:.*~-{16}$/s.test(actor)) return named
  const [only, other] = actors.ids.filter((id) => replicaOf(id) === replicaOf(actor))
  return other === undefined ? actors.find(only as ActorId) : undefined
}

function actorOf(id: string, split: number): ActorId {
  try {
    return parseActorId(id.slice(split + 1))
  } catch {
    // Report the whole element id, not just its actor part.
    return malformed(id)
  }
}

function malformed(id: string): never {
  return refuse('CORE_POSITION_INVALID', explain(`expected an element id (counter@actor), got "${id}"`))
}
