/** Predicates on dots: pending, known, or seen by the author of the current change. */
import * as limits from '../limits.ts'
import type { Site } from './site.ts'

/** True for a dot of the change in progress. */
export function isPending(site: Site, dot: number): boolean {
  return dot >= site.first && dot <= limits.dotCounterMax
}

/** Whether a dot is pending and cannot be known to other replicas. If so, its removal need not be recorded. */
export function isPrivate(site: Site, dot: number): boolean {
  return dot > site.shown && isPending(site, dot)
}

/** True when the author of the change in progress had seen this dot. */
export function sees(site: Site, dot: number): boolean {
  return !site.observes || isPending(site, dot) || site.observes(dot)
}

/** True for a dot that was received, even if its write or element has since been removed. */
export function knows({ context }: Site, dot: number): boolean {
  return context?.has(dot) === true
}

/** Whether a dot belongs to a change that has not arrived, but has a stand-in. */
export function isAwaited({ context, reserved }: Site, dot: number): boolean {
  return reserved?.has(dot) === true && !context?.has(dot)
}
