/**
 * A hybrid logical clock (Kulkarni et al., 2014) in one safe integer: the wall clock in microseconds, or the last
 * timestamp plus one if the wall clock has not advanced. Timestamps are close to real time, never repeat, and follow
 * causality: after `observe(t)`, every `now()` is greater than `t`.
 *
 * The clock ignores timestamps further ahead than the drift limit, so that one wrong clock does not advance the others.
 * Whether to accept a change with such a timestamp is decided elsewhere, once, during admission.
 */

import { refuse } from '../errors.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'

/** The starting point and drift tolerance of a `HybridClock`. */
export interface HybridClockOptions {
  /** The last timestamp before a restart, in microseconds. Keeps the clock monotonic across restarts. */
  readonly lastMicros?: number
  /** How far ahead of the wall clock a received timestamp may be. Default: `limits.clockDriftMsMax`. */
  readonly driftMsMax?: number
}

/**
 * A hybrid logical clock in microseconds. Its timestamps stay close to real time, never repeat, and follow causality:
 * after `observe(t)`, every `now()` is greater than `t`.
 */
export class HybridClock {
  readonly #wallMs: () => number
  readonly #driftMicrosMax: number
  #last: number
  /** The highest acceptable timestamp, cached by the last call to `believes`. */
  #believed = 0

  /** @param wallMs the wall clock, in milliseconds since 1970, fractions allowed. */
  constructor(wallMs: () => number, options: HybridClockOptions = {}) {
    this.#wallMs = wallMs
    this.#last = options.lastMicros ?? 0
    this.#driftMicrosMax = (options.driftMsMax ?? limits.clockDriftMsMax) * 1000
  }

  /** The wall clock in microseconds. */
  wallMicros(): number {
    return Math.floor(this.#wallMs() * 1000)
  }

  /** Returns a new timestamp in microseconds, greater than all earlier ones. */
  now(): number {
    const wall = this.wallMicros()
    this.#last = wall > this.#last ? wall : this.#last + 1
    return this.#last
  }

  /** The latest timestamp issued or observed, in microseconds. */
  get lastMicros(): number {
    return this.#last
  }

  /** Whether a time is within the drift limit. */
  believes(micros: number): boolean {
    this.#believed = this.wallMicros() + this.#driftMicrosMax
    return micros <= this.#believed
  }

  /** Advances the clock to a received timestamp, unless it exceeds the drift limit. */
  observe(micros: number): void {
    if (micros > this.#last && (micros <= this.#believed || this.believes(micros))) this.#last = micros
  }
}

/** Throws `CORE_VALUE_INVALID` unless a time is a non-negative integer that leaves room for later writes. */
export function checkMicros(micros: number): void {
  if (!Number.isInteger(micros) || micros < 0 || micros > limits.timeMicrosMax) {
    refuse('CORE_VALUE_INVALID', explain('expected a time in whole microseconds'))
  }
}
