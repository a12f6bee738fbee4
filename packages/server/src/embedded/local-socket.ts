/** A connection between a client and a server in the same process, with the interface of a WebSocket. */
import type { Link } from '@joinery/sync'
import type { WebSocketLike } from '@joinery/transport/websocket'
import type { LinkEvents } from '@joinery/transport/websocket-server'

const CONNECTING = 0
const OPEN = 1
const CLOSED = 3

type Listener = (event: { readonly data: unknown }) => void

export class LocalSocket implements WebSocketLike {
  binaryType = 'arraybuffer'
  readonly bufferedAmount: number = 0
  readyState: number = CONNECTING
  readonly #listeners: Record<string, Listener[]> = { open: [], close: [], error: [], message: [] }
  readonly #accept: (link: Link) => LinkEvents
  #events: LinkEvents | undefined
  /** Bytes not yet delivered to the client. */
  #waitingBytes = 0

  constructor(accept: (link: Link) => LinkEvents) {
    this.#accept = accept
    setImmediate(() => this.#open())
  }

  addEventListener(type: string, listener: Listener | (() => void)): void {
    this.#listeners[type]?.push(listener)
  }

  send(frame: Uint8Array): void {
    // Copy the frame, as the caller may reuse its buffer. Deliver it asynchronously, so other clients can run.
    const sent = frame.slice()
    setImmediate(() => this.#events?.receive(sent))
  }

  close(): void {
    if (this.readyState === CLOSED) return
    this.readyState = CLOSED
    setImmediate(() => {
      this.#events?.closed()
      this.#events = undefined
      this.#tell('close')
    })
  }

  #open(): void {
    if (this.readyState !== CONNECTING) return
    this.readyState = OPEN
    this.#events = this.#accept(this.#link())
    this.#tell('open')
  }

  #link(): Link {
    const waitingBytes = (): number => this.#waitingBytes
    return {
      get waitingBytes() {
        return waitingBytes()
      },
      send: (frame) => this.#receive(frame),
      close: () => this.close(),
      drop: () => this.close(),
    }
  }

  #receive(frame: Uint8Array): void {
    this.#waitingBytes += frame.length
    const data = frame.slice().buffer
    setImmediate(() => {
      this.#waitingBytes -= frame.length
      this.#tell('message', data)
      if (this.#waitingBytes === 0) this.#events?.drained()
    })
  }

  #tell(type: string, data?: ArrayBuffer): void {
    for (const listener of this.#listeners[type] ?? []) listener({ data })
  }
}
