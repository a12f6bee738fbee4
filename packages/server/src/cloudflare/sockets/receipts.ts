/** Measures what a client has not read. Workers' sockets do not report it, so pings are placed among the frames. */
import { randomInt } from 'node:crypto'
import { encodeFrame } from '@joinery/sync'

const PING_EVERY_BYTES = 131_072
/** Nonces are random, so that a client cannot confirm data without reading it. */
const NONCE_MAX = 2 ** 47

export class Receipts {
  /** The bytes that precede each unanswered ping, by nonce. */
  readonly #awaited = new Map<number, number>()
  #sincePing = 0
  waitingBytes = 0

  /** Counts a sent frame. Returns a ping if one is due. */
  sent(bytes: number): Uint8Array | undefined {
    this.#sincePing += bytes
    if (this.#sincePing < PING_EVERY_BYTES) return undefined
    const nonce = randomInt(NONCE_MAX)
    this.#awaited.set(nonce, this.#sincePing)
    this.waitingBytes += this.#sincePing
    this.#sincePing = 0
    return encodeFrame({ kind: 'ping', nonce })
  }

  /** Returns whether a pong confirms any data. */
  confirm(nonce: number): boolean {
    this.waitingBytes -= this.#awaited.get(nonce) ?? 0
    return this.#awaited.delete(nonce)
  }
}
