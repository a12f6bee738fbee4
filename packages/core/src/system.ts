/**
 * The one entry of core that touches the platform: wall clock and randomness. Nothing else in core imports it, so that
 * everything else runs under a seed.
 */
import { type Actor, actorId, replicaId } from './causality/actor.ts'
import { HybridClock } from './causality/hybrid-clock.ts'
import { refuse } from './errors.ts'

declare const crypto: { getRandomValues(bytes: Uint8Array): Uint8Array }

/** A secure generator of so many bytes. Two devices must never draw the same. */
export type RandomBytes = (count: number) => Uint8Array

/** `then` on this runs at the end of the turn. In Node that costs a tenth of `queueMicrotask`, which records its caller. */
const NOW = /* @__PURE__ */ Promise.resolve()
/** Number of uses after which the clock is read again within a turn. */
const USES_PER_READING = 32

const platformRandom: RandomBytes = (count) => crypto.getRandomValues(new Uint8Array(count))

/** 12 bytes, by default from the platform's secure generator. */
export function randomEpoch(randomBytes: RandomBytes = platformRandom): Uint8Array {
  return randomBytes(12)
}

/**
 * The wall clock in milliseconds, read once per turn of the event loop and every 32 uses, as one reading costs more than most mutations. Like
 * `now()` in an SQL transaction, it gives all writes of a turn one time.
 */
function turnClock(): () => number {
  let reading = 0
  let uses = 0
  // So that a long turn queues its end only once.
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

/** A hybrid clock over the system's wall clock. */
export function systemClock(): HybridClock {
  return new HybridClock(turnClock())
}

/**
 * A new actor for a replica, with a new epoch and the clock of the system. Store it together with the state that it writes. If that state may have
 * been lost or copied, make a new actor.
 *
 * @param name 1 to 128 bytes of well-formed UTF-8. Throws `CORE_ID_INVALID` otherwise.
 * @param randomBytes needed where the platform has no `crypto.getRandomValues`, such as React Native.
 */
export function newActor(name: string, randomBytes: RandomBytes = platformRandom): Actor {
  if (randomBytes === platformRandom && typeof crypto === 'undefined') {
    refuse('CORE_PRECONDITION_FAILED', 'this platform has no crypto: pass `randomBytes`')
  }
  return { id: actorId(replicaId(name), randomEpoch(randomBytes)), clock: systemClock() }
}
