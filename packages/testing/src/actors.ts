/** Actors whose names, epochs and clocks are controlled by a test. */
import { type Actor, actorId, HybridClock, replicaId } from '@joinery/core'

/** A wall clock that tests advance manually. */
export class TestWall {
  /** The current time, in milliseconds since 1970. Assign to it to move the clock. */
  millis: number

  constructor(millis = 1000) {
    this.millis = millis
  }
}

/**
 * Creates a test actor. `epoch` distinguishes actors with the same name.
 * @param wall the wall clock. Default: a stopped clock.
 */
export function testActor(name: string, epoch = 1, wall: TestWall = new TestWall()): Actor {
  const bytes = new Uint8Array(12)
  bytes[11] = epoch & 255
  bytes[0] = epoch >>> 8
  return { id: actorId(replicaId(name), bytes), clock: new HybridClock(() => wall.millis) }
}

/**
 * Replica names for random histories, chosen as edge cases: two epochs of one name, a name that is a prefix of another,
 * and two names that sort differently in UTF-16 and UTF-8.
 */
export const testNames: readonly { readonly name: string; readonly epoch: number }[] = [
  { name: 'node', epoch: 2 },
  { name: '\uff5e', epoch: 1 },
  { name: 'node', epoch: 1 },
  { name: '\u{1d4b3}', epoch: 1 },
  { name: 'nod', epoch: 9 },
]
