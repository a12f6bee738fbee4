/** The network between one machine and the server. */
import type { Fetch } from '@joinery/http-client'
import type { WebSocketLike } from '@joinery/transport/websocket'
import { Gate, Lane } from './lane.ts'
import { scheduler } from './scheduler.ts'

const DELAY_MS_MAX = 12
const [CONNECTING, OPEN, CLOSED] = [0, 1, 3]

/** The server's end of a WebSocket. */
export interface ServerSocket {
  send(frame: Uint8Array): void
  close(): void
}

export interface SocketListener {
  message(frame: Uint8Array): void
  closed(): void
}

export interface Destination {
  /** Each function breaks one connection or request. A crash calls them all. */
  readonly connections: Set<() => void>
  /** Runs a task in the server's process. Returns false if the server is down. */
  deliver(task: () => void): boolean
  accept(socket: ServerSocket): SocketListener
  respond(request: Request): Promise<Response>
  /** Sees all traffic. */
  overhear(bytes: Uint8Array): void
}

export class Line {
  readonly up = new Gate()
  readonly down = new Gate()
  /** The requests that always fail. */
  blocked: RegExp | undefined
  #isCut = false
  readonly #connections = new Set<() => void>()
  readonly #server: Destination

  constructor(server: Destination) {
    this.#server = server
  }

  /** Loses what is under way. */
  cut(): void {
    this.#isCut = true
    for (const reset of this.#connections) reset()
  }

  restore(): void {
    this.#isCut = false
    this.up.open()
    this.down.open()
  }

  readonly openSocket = (): WebSocketLike => {
    const [events, process] = [new EventTarget(), scheduler.current]
    let listener: SocketListener | undefined
    const emit = (type: string, data?: unknown) => events.dispatchEvent(Object.assign(new Event(type), { data }))
    const { toServer, toClient, end } = this.#connect(() => {
      this.#server.deliver(() => listener?.closed())
      socket.readyState = CLOSED
      scheduler.after(1, () => emit('close'), process)
    })
    const copy = (frame: Uint8Array) => {
      this.#server.overhear(frame)
      return new Uint8Array(frame)
    }
    const socket = {
      binaryType: '',
      readyState: CONNECTING,
      bufferedAmount: 0,
      addEventListener: events.addEventListener.bind(events) as WebSocketLike['addEventListener'],
      send(data: Uint8Array | 'ping') {
        const frame = data === 'ping' ? undefined : copy(data)
        toServer(() => (frame ? listener?.message(frame) : toClient(() => emit('message', 'pong'))))
      },
      close: () => toServer(end),
    }
    process.resources.add(socket.close)
    toServer(() => {
      toClient(() => {
        socket.readyState = OPEN
        emit('open')
      })
      listener = this.#server.accept({
        send(frame) {
          const { buffer } = copy(frame)
          toClient(() => emit('message', buffer))
        },
        close: () => toClient(end),
      })
    })
    return socket
  }

  readonly fetch: Fetch = (url, { signal, ...init }) =>
    new Promise((resolve, reject) => {
      const process = scheduler.current
      const fail = () => scheduler.after(1, () => reject(new TypeError('fetch failed')), process)
      if (this.blocked?.test(`${url}`)) return void fail()
      const { toServer, toClient, end } = this.#connect(fail)
      signal?.addEventListener('abort', () => reject(signal.reason))
      toServer(async () => {
        const sent = await this.#read(new Response(init.body))
        const response = await this.#server.respond(new Request(url, { ...init, body: sent }))
        const received = await this.#read(response)
        toClient(() => {
          resolve(new Response(received, response))
          end()
        })
      })
    })

  async #read(message: Body): Promise<ArrayBuffer | null> {
    if (message.body === null) return null
    const bytes = await scheduler.include(message.arrayBuffer())
    this.#server.overhear(new Uint8Array(bytes))
    return bytes
  }

  #connect(onEnd: () => void) {
    const [up, down] = [new Lane(DELAY_MS_MAX, this.up), new Lane(DELAY_MS_MAX, this.down)]
    const [process, open] = [scheduler.current, this.#connections]
    const end = () => {
      this.#server.connections.delete(end)
      if (open.delete(end)) onEnd()
    }
    for (const connections of [open, this.#server.connections]) connections.add(end)
    if (this.#isCut) scheduler.after(0, end)
    return {
      end,
      toServer: (task: () => void) => up.push(() => open.has(end) && !this.#server.deliver(task) && end()),
      toClient: (task: () => void) => down.push(() => open.has(end) && task(), process),
    }
  }
}
