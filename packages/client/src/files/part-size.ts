/** Adapts the size of file parts to the connection speed, and avoids sizes that have recently failed. */
import type { FileLimits } from './limits.ts'

/** Target transfer time per part. Much slower parts halve the size, and much faster ones double it. */
const PART_MS = 1_000

/** A proxy may limit the size of requests, so a size that has failed is tried again only after this many parts. */
const PARTS_BEFORE_RETRY = 16

type Limits = Pick<FileLimits, 'partBytesFirst' | 'partBytesMin' | 'partBytesMax'>

export class PartSize {
  readonly #limits: Limits
  #failure = { bytes: 0, partsLeft: 0 }
  bytes: number

  constructor(limits: Limits) {
    this.#limits = limits
    this.bytes = limits.partBytesFirst
  }

  succeeded(bytes: number, tookMs: number): void {
    if (tookMs > 2 * PART_MS) this.#scale(0.5)
    if (tookMs >= PART_MS / 2 || bytes < this.bytes) return
    this.#failure.partsLeft -= 1
    if (this.#failure.partsLeft <= 0 || 2 * this.bytes < this.#failure.bytes) this.#scale(2)
  }

  failed(): void {
    this.#failure = { bytes: this.bytes, partsLeft: PARTS_BEFORE_RETRY }
    this.#scale(0.5)
  }

  #scale(factor: number): void {
    const { partBytesMin, partBytesMax } = this.#limits
    this.bytes = Math.min(partBytesMax, Math.max(partBytesMin, Math.round(this.bytes * factor)))
  }
}
