/**
 * A Lamport clock that never repeats a time, even after a crash. Times are reserved in blocks, and a block's end is
 * stored before any of its times is used or written to the bucket. A restarted clock resumes after the last block.
 */
import { LamportClock } from '@joinery/core'

export interface BlockClockOptions {
  /** The end of the last reserved block. */
  readonly reserved: number
  /** Stores the end of the next block. */
  readonly reserve: (end: number) => Promise<void>
  /** The number of ticks reserved per block. */
  readonly size: number
}

export class BlockClock {
  readonly #clock: LamportClock
  readonly #reserve: (end: number) => Promise<void>
  readonly #size: number
  #end: number
  #reserving: Promise<void> | undefined

  constructor({ reserved, reserve, size }: BlockClockOptions) {
    this.#clock = new LamportClock(reserved)
    this.#end = reserved
    this.#reserve = reserve
    this.#size = size
  }

  get time(): number {
    return this.#clock.time
  }

  /** Returns the time of a new local event. */
  async tick(): Promise<number> {
    while (this.#clock.time >= this.#end) await this.#nextBlock()
    return this.#clock.tick()
  }

  /** Advances the clock, so that later local events are ordered after the given remote time. */
  observe(time: number): void {
    this.#clock.observe(time)
  }

  /**
   * Like `observe`, but resolves only once the new clock value would survive a restart. Await this before making an
   * event with this time visible locally, because a user may react to the event while no agent is running.
   */
  async secure(time: number): Promise<void> {
    this.observe(time)
    while (this.#end < time) await this.#nextBlock()
  }

  /** Concurrent callers wait for the same block. */
  #nextBlock(): Promise<void> {
    this.#reserving ??= this.#store(this.#clock.time + this.#size).finally(() => {
      this.#reserving = undefined
    })
    return this.#reserving
  }

  async #store(end: number): Promise<void> {
    await this.#reserve(end)
    this.#end = end
  }
}
