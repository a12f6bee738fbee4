/** A connection that replays frames. A subclass implements the protocol of one product. */
import { once } from 'node:events'
import { WebSocket } from 'ws'

export class Connection {
  isSynced = false
  sent = 0
  acknowledged = 0
  /** The updates that arrived, undecoded and with their times. Only a listener keeps them. */
  updates = []
  #listens
  #socket

  /** Errors end the process, and so fail the run. */
  async open(url, listens) {
    this.#listens = listens
    this.#socket = new WebSocket(url, { perMessageDeflate: false })
    this.#socket.on('message', (frame) => this.receive(frame))
    this.#socket.on('close', (code) => {
      throw new Error(`the server closed a connection (${code})`)
    })
    await once(this.#socket, 'open')
  }

  keep(frame) {
    if (this.#listens) this.updates.push({ frame, atMs: performance.now() })
  }

  write(frame) {
    this.#socket.send(frame)
  }

  sendEdit(frame) {
    this.sent += 1
    this.write(frame)
  }
}
