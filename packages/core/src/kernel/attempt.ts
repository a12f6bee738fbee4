import type { Actor } from '../causality/actor.ts'
import { HybridClock } from '../causality/hybrid-clock.ts'
import type { Container } from './container.ts'
import * as $ from './members.ts'
import { SELF } from './self.ts'

/**
 * Runs a write that may be refused half-way and then removes what it has made. That leaves deleted ids, which would make
 * an otherwise empty change an edit, so such a change is rolled back.
 */
export function attempt<R>(container: Container, write: () => R): R {
  const { site } = container[$.place]
  const { last, first, patches } = site
  try {
    return write()
  } catch (error) {
    if (last < first && site.last > last && site.rollBack !== undefined) {
      const time = site.time()
      site.rollBack()
      site.startAt(time)
      site.inverses?.splice(0)
      patches?.splice(0)
      site.patches = patches
    }
    throw error
  }
}

/** The author of a stand-alone value in which a write is tried before it replaces anything. */
export function trialActor(container: Container): Actor {
  return { id: container[$.place].site.actors.id(SELF), clock: new HybridClock(() => 0) }
}
