/**
 * The stamps of the writes in a table: dot, time, and the timestamp's replica if it differs from the actor's. All
 * writes of a change share one stamp, so table rows refer to stamps by index.
 */

import type { Site } from '../site.ts'
import { compareWrites } from './writes.ts'

export class Stamps {
  readonly dots: number[] = []
  readonly times: number[] = []
  #by: Map<number, string> | undefined

  get length(): number {
    return this.dots.length
  }

  /** Whether any stamp has an explicit replica id. */
  get named(): boolean {
    return this.#by !== undefined
  }

  /** Returns the timestamp's replica id if it differs from the actor's. */
  by(stamp: number): string | undefined {
    return this.#by?.get(stamp)
  }

  /** Adds a stamp and returns its index. Reuses the last stamp if equal, as for writes of one change. */
  add(dot: number, time: number, by: string | undefined): number {
    const last = this.dots.length - 1
    if (last >= 0 && this.dots[last] === dot && this.times[last] === time && this.by(last) === by) return last
    this.dots.push(dot)
    this.times.push(time)
    if (by !== undefined) this.#name(last + 1, by)
    return last + 1
  }

  #name(stamp: number, by: string): void {
    this.#by ??= new Map()
    this.#by.set(stamp, by)
  }

  /** Compares two stamps in last-writer-wins order. */
  compare(site: Site, a: number, b: number): number {
    const apart = (this.times[a] as number) - (this.times[b] as number)
    if (apart !== 0 || a === b) return apart
    return compareWrites(site, this.at(a), this.at(b))
  }

  at(stamp: number): { dot: number; time: number; by: string | undefined } {
    return { dot: this.dots[stamp] as number, time: this.times[stamp] as number, by: this.by(stamp) }
  }
}
