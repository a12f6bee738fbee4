/** A WebSocket in memory, with random delays, whose server end behaves like that of a Durable Object. */
import type { WebSocketLike } from '@joinery/transport/websocket'
import type { ObjectSocket } from '../../../server/src/cloudflare/sockets/platform.ts'
import type { SeededRandom } from '../../../testing/src/random.ts'

const ATTACHMENT_BYTES_MAX = 2_048

/** One direction. Keeps the order. */
class Lane {
  isHeld = false
  readonly #random: SeededRandom
  readonly #queue: (() => void)[] = []

  constructor(random: SeededRandom) {
    this.#random = random
  }

  push(deliver: () => void): void {
    if (this.#queue.push(deliver) === 1) this.#step()
  }

  release(): void {
    this.isHeld = false
    this.#step()
  }

  #step(): void {
    setImmediate(() => {
      while (!this.isHeld && this.#queue.length > 0 && this.#random.below(5) < 3) this.#queue.shift()?.()
      if (!this.isHeld && this.#queue.length > 0) this.#step()
    })
  }
}

export class Wire implements ObjectSocket {
  readyState = 1
  readonly up: Lane
  readonly down: Lane
  readonly client: WebSocketLike
  /** The client's binary frames. */
  readonly frames: Uint8Array[] = []
  sentBytes = 0
  readonly #events = new EventTarget()
  #attachment: unknown = null

  constructor(random: SeededRandom, onMessage: (data: ArrayBuffer) => void, onClose: () => void) {
    this.up = new Lane(random)
    this.down = new Lane(random)
    this.client = {
      binaryType: '',
      readyState: 1,
      bufferedAmount: 0,
      addEventListener: (type: string, run: (event: MessageEvent) => void) =>
        this.#events.addEventListener(type, (event) => run(event as MessageEvent)),
      send: (data: Uint8Array | 'ping') => {
        if (data !== 'ping') this.frames.push(data)
        this.up.push(() => (data === 'ping' ? this.emit('message', 'pong') : onMessage(data.slice().buffer)))
      },
      close: () =>
        this.up.push(() => {
          this.readyState = 2
          onClose()
        }),
    }
  }

  emit(type: string, data?: unknown): void {
    this.down.push(() => this.#events.dispatchEvent(new MessageEvent(type, { data })))
  }

  send(frame: Uint8Array): void {
    this.sentBytes += frame.length
    this.emit('message', frame.slice().buffer)
  }

  close(): void {
    this.readyState = 3
    this.emit('close')
  }

  serializeAttachment(value: unknown): void {
    if (JSON.stringify(value).length > ATTACHMENT_BYTES_MAX) throw new Error('the attachment is too large')
    this.#attachment = structuredClone(value)
  }

  deserializeAttachment(): unknown {
    return this.#attachment
  }
}
