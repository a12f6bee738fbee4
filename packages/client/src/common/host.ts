/** Platform services that the SDK uses in addition to the clock, timers and `fetch`. */
import { type Actor, actorId, HybridClock, replicaId } from '@joinery/core'
import { type RandomBytes, randomEpoch } from '@joinery/core/system'

/** Returns 96 secure random bits in hex. Never seeded, since two devices must not generate the same name. */
export function randomName(randomBytes?: RandomBytes): string {
  return randomEpoch(randomBytes).toHex()
}

/** Creates a new actor for a replica, with a hybrid clock driven by `wallMs`. */
export function drawActor(node: string, wallMs: () => number, randomBytes?: RandomBytes): Actor {
  return { id: actorId(replicaId(node), randomEpoch(randomBytes)), clock: new HybridClock(wallMs) }
}

/** Calls `listener` on events that suggest a network change. Returns a function that unsubscribes. */
export const onNetwork = (listener: () => void): (() => void) =>
  onPage(['online', 'offline', 'visibilitychange'], listener)

/** Calls `listener` when the page may be about to unload. Returns a function that unsubscribes. */
export const onHide = (listener: () => void): (() => void) => onPage(['pagehide'], listener)

function onPage(events: readonly PageEvent[], listener: () => void): () => void {
  const { addEventListener: add, removeEventListener: remove } = globalThis as Partial<EventSource>
  for (const event of events) add?.(event, listener)
  return () => {
    for (const event of events) remove?.(event, listener)
  }
}

type PageEvent = 'online' | 'offline' | 'visibilitychange' | 'pagehide'

interface EventSource {
  addEventListener(type: PageEvent, listener: () => void): void
  removeEventListener(type: PageEvent, listener: () => void): void
}
