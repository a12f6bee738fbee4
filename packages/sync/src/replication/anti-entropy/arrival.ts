/** Reassembles a large payload from pieces. Allocates only for received bytes, whatever size was announced. */
import type { Hash64 } from '../hash64.ts'
import type { IncarnationKey, NodeId, PartMessage } from '../messages/messages.ts'

/** Maximum number of pieces requested ahead, to keep high-latency links busy. */
const AHEAD_MAX = 8
/** Upper bound of the round-trip estimate. */
const ROUND_TRIP_MS_MAX = 2_000

export class Arrival {
  readonly from: NodeId
  readonly key: IncarnationKey
  readonly transfer: Hash64
  readonly #total: number
  /** Size of every piece except the last. */
  readonly #pieceBytes: number
  readonly #pieces = new Map<number, Uint8Array>()
  /** The time at which each missing piece was first requested, keyed by offset. */
  readonly #askedMs = new Map<number, number>()
  /** The offset up to which all bytes have been received. */
  #whole = 0
  /** Request window in pieces. Grows with each arrival; resets to 1 on loss, as the sender may be rate-limited. */
  #ahead = 1
  /** Number of bytes received. */
  length = 0
  /** Round-trip time of the last piece. Starts at a typical cross-region value. */
  roundTripMs = 250
  /** Number of consecutive retries without a new piece. */
  tries = 0
  /** Incremented with every piece and every retry, to invalidate older timers. */
  turn = 0

  /** Takes the payload's layout from its first piece, which arrives unrequested. */
  constructor(from: NodeId, { life: key, transfer, total, bytes }: PartMessage) {
    this.from = from
    this.key = key
    this.transfer = transfer
    this.#total = total
    this.#pieceBytes = bytes.length
  }

  get isWhole(): boolean {
    return this.length === this.#total
  }

  /** Adds a piece. Returns false if it is a duplicate or does not belong to the payload. */
  take({ total, offset, bytes }: PartMessage, nowMs: number): boolean {
    const isPiece = total === this.#total && offset < total && offset % this.#pieceBytes === 0
    if (!isPiece || bytes.length !== Math.min(this.#pieceBytes, total - offset) || this.#pieces.has(offset))
      return false
    this.#pieces.set(offset, bytes.slice())
    this.length += bytes.length
    const askedMs = this.#askedMs.get(offset)
    if (askedMs !== undefined) this.roundTripMs = Math.min(ROUND_TRIP_MS_MAX, nowMs - askedMs)
    this.#askedMs.delete(offset)
    this.tries = 0
    this.turn += 1
    this.#ahead = Math.min(AHEAD_MAX, this.#ahead + 1)
    while (this.#pieces.has(this.#whole)) this.#whole += this.#pieceBytes
    return true
  }

  /** The offsets to request next. */
  next(nowMs: number): number[] {
    const wanted: number[] = []
    const end = Math.min(this.#total, this.#whole + this.#ahead * this.#pieceBytes)
    for (let at = this.#whole; at < end; at += this.#pieceBytes) {
      if (this.#pieces.has(at) || this.#askedMs.has(at)) continue
      this.#askedMs.set(at, nowMs)
      wanted.push(at)
    }
    return wanted
  }

  /** Resets the request window after a timeout, and returns the offsets to request again. */
  again(): number[] {
    this.tries += 1
    this.turn += 1
    this.#ahead = 1
    for (const at of this.#askedMs.keys()) if (at !== this.#whole) this.#askedMs.delete(at)
    return [this.#whole]
  }

  join(): Uint8Array {
    const payload = new Uint8Array(this.#total)
    for (const [offset, bytes] of this.#pieces) payload.set(bytes, offset)
    return payload
  }
}
