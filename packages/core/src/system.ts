/**
 * The only core entry point that uses the platform's clock and randomness. No other core module imports it, so the rest
 * of the package is deterministic.
 */

import { type Actor, actorId, replicaId } from './causality/actor.ts'
import { HybridClock } from './causality/hybrid-clock.ts'
import { refuse } from './errors.ts'
import { explain } from './platform/platform.ts'

declare const crypto: { getRandomValues(bytes: Uint8Array): Uint8Array }

/** Returns `count` cryptographically secure random bytes. Two devices must never get the same bytes. */
export type RandomBytes = (count: number) => Uint8Array

/** A promise for scheduling microtasks. In Node, `queueMicrotask` records its caller and is ten times slower. */
const NOW = /* @__PURE__ */ Promise.resolve()
/** The number of calls after which the clock is read again within one event loop turn. */
const USES_PER_READING = 32

const platformRandom: RandomBytes = (count) => crypto.getRandomValues(new Uint8Array(count))

/** Returns 12 random bytes, by default from the platform's secure generator. */
export function randomEpoch(randomBytes: RandomBytes = platformRandom): Uint8Array {
  return randomBytes(12)
}

/**
 * Returns a cached wall clock in milliseconds, because `Date.now()` costs more than most mutations. The clock is read
 * again in each event loop turn, and after every 32 calls; writes in between get the same time.
 */
function turnClock(): () => number {
  let reading = 0
  let uses = 0
  // Ensures that `endTurn` is scheduled only once per turn.
  let ending = false
  const endTurn = () => {
    uses = 0
    ending = false
  }
  return () => {
    if (uses === 0) {
      reading = Date.now()
      uses = USES_PER_READING
      if (!ending) void NOW.then(endTurn)
      ending = true
    }
    uses -= 1
    return reading
  }
}

/** Creates a hybrid logical clock based on the system's wall clock. */
export function systemClock(): HybridClock {
  return new HybridClock(turnClock())
}

/**
 * Creates an actor for a replica, with a new epoch and the system clock. Store it together with the state that it
 * writes. If that state may have been lost or copied, create a new actor.
 *
 * @param name 1 to 128 bytes of well-formed UTF-8. Throws `CORE_ID_INVALID` otherwise.
 * @param randomBytes required on platforms without `crypto.getRandomValues`, such as React Native.
 */
export function newActor(name: string, randomBytes: RandomBytes = platformRandom): Actor {
  if (randomBytes === platformRandom && typeof crypto === 'undefined') {
    refuse('CORE_PRECONDITION_FAILED', explain('this platform has no crypto: pass `randomBytes`'))
  }
  return { id: actorId(replicaId(name), randomEpoch(randomBytes)), clock: systemClock() }
}
