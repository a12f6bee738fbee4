/**
 * A dot identifies one event by actor and counter. Counters start at 1 and have no gaps (Almeida, Baquero et al.,
 * "Dotted version vectors", 2012). Inside a document a dot is packed into one number, `actor index * 2^32 + counter`,
 * which is exact for up to 2^20 actors.
 */
import type { ActorId } from './actor.ts'

/** An unpacked dot, as used outside a document. */
export interface Dot {
  /** The actor that made the operation. */
  readonly actor: ActorId
  /** The operation's number among those of its actor, starting at 1. */
  readonly counter: number
}

const SPAN = 2 ** 32

export function packDot(actor: number, counter: number): number {
  return actor * SPAN + counter
}

export function dotCounter(dot: number): number {
  return dot >>> 0
}

export function dotActor(dot: number): number {
  // Without `| 0` V8 returns a float, which changes the hidden class of every object that stores an actor index.
  return ((dot - (dot >>> 0)) / SPAN) | 0
}
