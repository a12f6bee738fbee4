/** Carries messages of any size over a data channel, which limits both its messages and its buffer. */
import { Writer } from '@joinery/core'

const PIECE_BYTES_MAX = 65_536
/** Fits the largest change, 16 MiB, with its header. */
const MESSAGE_BYTES_MAX = 16_777_216 + 1_024
const PAUSE_BYTES = 1_048_576
export const RESUME_BYTES = 262_144

/** The first byte of a piece. */
const [LAST, MORE] = [0, 1]

export class PieceSender {
  readonly #channel: RTCDataChannel
  readonly #bodyBytes: number
  readonly #queue: Uint8Array[] = []

  constructor(channel: RTCDataChannel, maxMessageSize: number | undefined) {
    this.#channel = channel
    this.#bodyBytes = Math.max(1, Math.min(PIECE_BYTES_MAX, maxMessageSize || PIECE_BYTES_MAX) - 1)
  }

  get isCongested(): boolean {
    return this.#queue.length > 0
  }

  send(message: Uint8Array): void {
    this.#queue.push(message)
    this.resume()
  }

  resume(): void {
    const channel = this.#channel
    for (let [rest] = this.#queue; rest; [rest] = this.#queue) {
      if (channel.readyState !== 'open' || channel.bufferedAmount >= PAUSE_BYTES) return
      const body = rest.subarray(0, this.#bodyBytes)
      const piece = new Uint8Array(body.length + 1)
      piece[0] = body.length < rest.length ? MORE : LAST
      piece.set(body, 1)
      channel.send(piece)
      if (piece[0] === LAST) this.#queue.shift()
      else this.#queue[0] = rest.subarray(body.length)
    }
  }
}

export class PieceReceiver {
  #begun: Writer | undefined

  /** Returns the message that a piece completes, if any. Throws if the piece is invalid or the message too large. */
  add(data: ArrayBuffer | string): Uint8Array | undefined {
    const piece = typeof data === 'string' ? undefined : new Uint8Array(data)
    if (piece === undefined || (piece[0] !== LAST && piece[0] !== MORE)) throw new Error('a page sent an invalid piece')
    const message = this.#begun ?? new Writer(piece.length)
    if (message.length + piece.length > MESSAGE_BYTES_MAX) throw new Error('a page sent a message that is too large')
    message.append(piece.subarray(1))
    this.#begun = piece[0] === MORE ? message : undefined
    return this.#begun ? undefined : message.finish()
  }
}
