/** Writes frames to a connection, batching those of one tick and detecting a stalled peer. */
import type { Duplex } from 'node:stream'
import { corkForTick } from '../corking.ts'

export class Outflow {
  readonly #stream: Duplex
  readonly #nowMs: () => number
  /** When a write last completed, or the buffer last became non-empty. */
  #movedAtMs: number
  #writtenAtMs: number

  constructor(stream: Duplex, nowMs: () => number) {
    this.#stream = stream
    this.#nowMs = nowMs
    this.#movedAtMs = nowMs()
    this.#writtenAtMs = this.#movedAtMs
  }

  get waitingBytes(): number {
    return this.#stream.writableLength
  }

  get writtenAtMs(): number {
    return this.#writtenAtMs
  }

  /** Returns how long buffered data has made no progress; 0 if the buffer is empty. */
  stalledMs(nowMs: number): number {
    return this.waitingBytes === 0 ? 0 : nowMs - this.#movedAtMs
  }

  write(frame: Uint8Array): void {
    const stream = this.#stream
    if (stream.writableEnded || stream.destroyed) return
    this.#writtenAtMs = this.#nowMs()
    if (stream.writableLength === 0) this.#movedAtMs = this.#writtenAtMs
    corkForTick(stream)
    stream.write(frame, () => {
      this.#movedAtMs = this.#nowMs()
    })
  }
}
