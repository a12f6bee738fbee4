import type { Actor } from '../causality/actor.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import type { Container } from './container.ts'
import * as $ from './members.ts'
import { SELF } from './self.ts'

/** The author of a stand-alone value in which a write is tried before it replaces anything. */
export function trialActor(container: Container): Actor {
  return { id: container[$.place].site.actors.id(SELF), clock: new HybridClock(() => 0) }
}
