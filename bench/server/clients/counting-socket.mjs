/** The socket of a Joinery client with one document. It counts what arrives. */
import { WebSocket } from 'ws'
import { decodeServerFrame, encodeFrame } from '../../../packages/sync/dist/index.js'

const SUBSCRIBED = 0x42
/** The kinds of frames that count as taken: update, chunk. */
const COUNTED = new Set([0x43, 0x44])
const [PONG] = encodeFrame({ kind: 'pong', nonce: 0 })

export class CountingSocket {
  receivedBytes = 0
  #socket
  #subscribed
  #takenBytes = 0

  open(url) {
    this.#socket = new WebSocket(url, { perMessageDeflate: false })
    this.#socket.on('message', (data) => this.#count(new Uint8Array(data)))
    return this.#socket
  }

  #count(frame) {
    this.receivedBytes += frame.length
    if (COUNTED.has(frame[0])) this.#takenBytes += frame.length
    else if (frame[0] === SUBSCRIBED) this.#subscribed = decodeServerFrame(frame)
  }

  /** From now on counts what arrives, and lets the server go on, but does not look at it. */
  mute() {
    const { handle, window } = this.#subscribed
    let creditedBytes = this.#takenBytes
    const listeners = this.#socket.listeners('message')
    this.#socket.removeAllListeners('message')
    this.#socket.on('message', (data, isBinary) => {
      // Without pongs the session would reconnect after 40 s, and then apply every update.
      if (new Uint8Array(data)[0] === PONG) {
        for (const listener of listeners) listener.call(this.#socket, data, isBinary)
        return
      }
      this.#count(new Uint8Array(data))
      if (this.#takenBytes - creditedBytes < window / 2) return
      creditedBytes = this.#takenBytes
      this.#socket.send(encodeFrame({ kind: 'credit', handle, bytes: creditedBytes }))
    })
  }
}
