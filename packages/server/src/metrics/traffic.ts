/** Counts the bytes that the server sends and receives. */
import type { Link } from '@joinery/sync'
import type { Instruments } from './instruments.ts'

/** The parts of a Node.js socket that are needed to count its traffic. */
export interface CountedSocket {
  /** Bytes received so far. */
  readonly bytesRead: number
  /** Bytes sent so far. */
  readonly bytesWritten: number
  /** Registers a listener for the end of the connection. */
  once(event: 'close', listener: () => void): unknown
}

type Direction = 'sent' | 'received'
type Totals = Record<Direction, number>

/** Frames only add to plain numbers, and sockets count for themselves. `flush` moves both into the registry. */
export class Traffic {
  readonly #network: ReturnType<Instruments['counter']>
  readonly #sessions: ReturnType<Instruments['counter']>
  /** What has been counted of each open socket. */
  readonly #sockets = new Map<CountedSocket, Totals>()
  readonly #frames: Totals = { sent: 0, received: 0 }

  constructor({ counter }: Instruments) {
    this.#network = counter(
      'joinery_network_bytes_total',
      'Bytes of HTTP and WebSocket traffic without TLS overhead, by direction (sent, received). Not counted by embedded servers.',
      'direction',
    )
    this.#sessions = counter(
      'joinery_session_bytes_total',
      'Bytes of sync protocol frames, by direction (sent, received).',
      'direction',
    )
  }

  connected(socket: CountedSocket): void {
    const counted = { sent: 0, received: 0 }
    this.#sockets.set(socket, counted)
    socket.once('close', () => {
      this.#count(socket, counted)
      this.#sockets.delete(socket)
    })
  }

  frame(direction: Direction, bytes: number): void {
    this.#frames[direction] += bytes
  }

  flush(): void {
    for (const [socket, counted] of this.#sockets) this.#count(socket, counted)
    for (const direction of DIRECTIONS) {
      this.#sessions.inc({ direction }, this.#frames[direction])
      this.#frames[direction] = 0
    }
  }

  #count(socket: CountedSocket, counted: Totals): void {
    const totals = { sent: socket.bytesWritten, received: socket.bytesRead }
    for (const direction of DIRECTIONS) {
      // `bytesWritten` falls when a destroyed socket discards its buffer.
      if (totals[direction] > counted[direction]) {
        this.#network.inc({ direction }, totals[direction] - counted[direction])
        counted[direction] = totals[direction]
      }
    }
  }
}

const DIRECTIONS = ['sent', 'received'] as const

/** Reports the size of each frame that is sent over a link. */
export class CountedLink implements Link {
  readonly #link: Link
  readonly #onSent: (bytes: number) => void

  constructor(link: Link, onSent: (bytes: number) => void) {
    this.#link = link
    this.#onSent = onSent
  }

  get waitingBytes(): number {
    return this.#link.waitingBytes
  }

  send(frame: Uint8Array): void {
    this.#onSent(frame.length)
    this.#link.send(frame)
  }

  close(code: Parameters<Link['close']>[0]): void {
    this.#link.close(code)
  }

  drop(): void {
    this.#link.drop()
  }
}
