/** A Lamport clock (1978): a counter that is larger than all counters it has observed. */
export class LamportClock {
  #time: number

  constructor(time = 0) {
    this.#time = time
  }

  /** The current counter. Reading it does not advance the clock. */
  get time(): number {
    return this.#time
  }

  /** Advances the clock and returns the time for a new local event. */
  tick(): number {
    this.#time += 1
    return this.#time
  }

  /** Observes the time of a received event, so that later local events have larger times. */
  observe(time: number): void {
    if (time > this.#time) this.#time = time
  }
}
