import type { Actor } from '../causality/actor.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import type { Container } from './container.ts'
import * as $ from './members.ts'
import { SELF } from './self.ts'

/** Returns an actor for a scratch value, used to validate a write before it replaces real content. */
export function trialActor(container: Container): Actor {
  return { id: container[$.place].site.actors.id(SELF), clock: new HybridClock(() => 0) }
}
