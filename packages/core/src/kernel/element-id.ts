/** Ids of list elements and text units as text: `counter@actor`, the dot that created them. */
import { type ActorId, parseActorId, replicaOf } from '../causality/actor.ts'
import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import type { Site } from './site.ts'

export function formatElementId(site: Site, dot: number): string {
  return `${dotCounter(dot)}@${site.actors.id(dotActor(dot))}`
}

/** Throws `CORE_POSITION_INVALID` for a malformed id, and for one of an unknown actor. */
export function parseElementId(site: Site, id: string): number {
  return findElementId(site, id) ?? refuse('CORE_POSITION_INVALID', 'no such element')
}

/** Undefined for an id of an unknown actor. Throws `CORE_POSITION_INVALID` for a malformed id. */
export function findElementId(site: Site, id: string): number | undefined {
  const split = typeof id === 'string' ? id.indexOf('@') : malformed(id)
  const counter = Number(id.slice(0, Math.max(0, split)))
  if (!Number.isInteger(counter) || counter < 1 || counter > limits.dotCounterMax) malformed(id)
  const actor = findAuthor(site, actorOf(id, split))
  return actor === undefined ? undefined : packDot(actor, counter)
}

/** The same for text from anywhere, such as a link: undefined for what is no element id, too. */
export function lookUpElementId(site: Site, id: string): number | undefined {
  try {
    return findElementId(site, id)
  } catch {
    // A malformed id names no element.
    return undefined
  }
}

/**
 * An id that a seed or migration has stored names its author by the provisional name, whose epoch is all dashes. It
 * means the only author of that replica; among several seeds it is ambiguous, and finds nothing.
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
    // The refusal names the whole id instead of its actor.
    return malformed(id)
  }
}

function malformed(id: string): never {
  return refuse('CORE_POSITION_INVALID', `"${id}" is not an element id`)
}
