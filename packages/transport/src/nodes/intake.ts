/** Rate-limits a connection's incoming data by pausing the stream, which applies backpressure to the sender. */
import type { Duplex } from 'node:stream'
import { type Scheduler, TokenBucket } from '@joinery/sync'
import type { NodeTransportLimits } from './limits.ts'

/** Minimum interval between reports of a flooding peer. */
const TOLD_MS = 10_000

export class Intake {
  readonly #stream: Duplex
  readonly #scheduler: Scheduler
  readonly #messages: TokenBucket
  readonly #bytes: TokenBucket
  #cancel: (() => void) | undefined
  #toldAtMs = -Infinity

  constructor(stream: Duplex, scheduler: Scheduler, limits: NodeTransportLimits) {
    const { receivedMessagesPerSecondMax: messages, receivedBytesPerSecondMax: bytes } = limits
    const nowMs = scheduler.nowMs()
    this.#stream = stream
    this.#scheduler = scheduler
    this.#messages = new TokenBucket(messages, messages, nowMs)
    this.#bytes = new TokenBucket(bytes, bytes, nowMs)
  }

  /** Counts received data, and pauses reading above the rate limit. Returns whether to report a flood. */
  count(messages: number, bytes: number): boolean {
    this.#messages.spend(messages)
    this.#bytes.spend(bytes)
    const nowMs = this.#scheduler.nowMs()
    const waitMs = Math.max(this.#messages.take(nowMs), this.#bytes.take(nowMs))
    if (waitMs === 0 || this.#cancel !== undefined) return false
    this.#stream.pause()
    this.#cancel = this.#scheduler.after(waitMs, () => {
      this.#cancel = undefined
      this.#stream.resume()
    })
    if (nowMs - this.#toldAtMs < TOLD_MS) return false
    this.#toldAtMs = nowMs
    return true
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
    // Drain any remaining data, so that the end of the stream is detected.
    this.#stream.resume()
  }
}
