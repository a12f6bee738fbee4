/** Sockets that lead to the connection that all tabs share: in the tab that has it open, or here. */
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import type { OpenSharedSocket } from '../storage-provider.ts'
import type { Bus } from './bus.ts'
import { type Port, SharedSocket } from './shared-socket.ts'

type Said =
  | { readonly socket: number; readonly op: 'open' | 'join'; readonly url: string }
  | { readonly socket: number; readonly op: 'frame'; readonly bytes: Uint8Array }
  | { readonly socket: number; readonly op: 'opened' | 'close' }

const TOPIC = 'socket'
const [CONNECTING, OPEN, CLOSED] = [0, 1, 3]

export class TabSockets {
  readonly #bus: Bus
  /** The connections themselves, in the storage tab, by address. */
  readonly #shared = new Map<string, SharedSocket>()
  #open: (() => SharedSocket) | undefined
  /** The tab that has it open; '' for this one, undefined while that is unknown. */
  #leader: string | undefined
  readonly #sockets = new Map<number, TabSocket>()
  /** Sockets of other tabs, where this one has the connection. */
  readonly #ports = new Map<string, { readonly port: Port; readonly shared: SharedSocket }>()
  #watched = new Set<string>()
  #opened = 0

  constructor(bus: Bus) {
    this.#bus = bus
    bus.on<Said>(TOPIC, (said, from) => this.#take(said, from))
  }

  /** Opens sockets that share a connection. `open` makes that where this tab is the storage tab. */
  share(open: OpenWebSocket, nowMs: () => number): OpenSharedSocket {
    this.#shared.clear()
    // The fragment only tells one from another.
    this.#open = () => new SharedSocket((url) => open(url.replace(/#.*/, '')), nowMs)
    return (url, isGuest) => {
      this.#opened += 1
      const socket = new TabSocket(this.#opened, url, isGuest, (one) => this.#sockets.delete(one))
      this.#sockets.set(socket.number, socket)
      this.#connect(socket)
      return socket
    }
  }

  #at(url: string): SharedSocket | undefined {
    const shared = this.#shared.get(url) ?? this.#open?.()
    if (shared !== undefined) this.#shared.set(url, shared)
    return shared
  }

  /** Another tab has the connection, or, undefined, this one. */
  moved(leader: string | undefined): void {
    const to = leader ?? ''
    if (to === this.#leader) return
    const first = this.#leader === undefined
    this.#leader = to
    const sockets = [...this.#sockets.values()]
    for (const socket of sockets) {
      if (first) this.#connect(socket)
      else socket.closed()
    }
  }

  #connect(socket: TabSocket): void {
    if (this.#leader === undefined) return
    const { number, url, isGuest } = socket
    const shared = this.#leader === '' ? this.#at(url) : undefined
    if (shared !== undefined) {
      socket.use({
        send: (bytes) => shared.send(socket, bytes),
        close: () => shared.detach(socket),
        waitingBytes: () => shared.waitingBytes,
      })
      shared.attach(socket, url, isGuest)
      return
    }
    const leader = this.#leader
    const post = (said: Said): void => this.#bus.post(TOPIC, said, leader)
    socket.use({
      send: (bytes) => post({ socket: number, op: 'frame', bytes }),
      close: () => post({ socket: number, op: 'close' }),
      waitingBytes: () => 0,
    })
    // A storage tab of an earlier release ignores `join`.
    post({ socket: number, op: isGuest ? 'join' : 'open', url })
  }

  #take(said: Said, from: string): void {
    if (from === this.#leader) this.#sockets.get(said.socket)?.take(said)
    else if (this.#leader === '') this.#serve(said, from)
  }

  #serve(said: Said, from: string): void {
    const name = `${from}/${said.socket}`
    const served = this.#ports.get(name)
    if ('url' in said) {
      const reply = (back: Said): void => this.#bus.post(TOPIC, back, from)
      const { socket, url } = said
      const shared = this.#at(url)
      if (shared === undefined) return
      const port: Port = {
        opened: () => reply({ socket, op: 'opened' }),
        frame: (bytes) => reply({ socket, op: 'frame', bytes }),
        closed: () => {
          this.#ports.delete(name)
          reply({ socket, op: 'close' })
        },
      }
      this.#ports.set(name, { port, shared })
      this.#watch(from)
      shared.attach(port, url, said.op === 'join')
    } else if (served === undefined) return
    else if (said.op === 'frame') served.shared.send(served.port, said.bytes)
    else this.#detach(name)
  }

  #detach(name: string): void {
    const served = this.#ports.get(name)
    this.#ports.delete(name)
    served?.shared.detach(served.port)
  }

  /** A tab ends without a message. */
  #watch(tab: string): void {
    if (this.#watched.has(tab)) return
    this.#watched.add(tab)
    this.#bus.whenGone(tab, () => {
      this.#watched.delete(tab)
      for (const name of [...this.#ports.keys()]) if (name.startsWith(`${tab}/`)) this.#detach(name)
    })
  }
}

interface Route {
  send(bytes: Uint8Array): void
  close(): void
  waitingBytes(): number
}

class TabSocket implements WebSocketLike, Port {
  readonly number: number
  readonly url: string
  readonly isGuest: boolean | undefined
  binaryType = 'arraybuffer'
  readyState: number = CONNECTING
  readonly #forget: (number: number) => void
  readonly #listeners: { readonly type: string; readonly run: (event: { readonly data: unknown }) => void }[] = []
  #route: Route | undefined

  constructor(number: number, url: string, isGuest: boolean | undefined, forget: (number: number) => void) {
    this.number = number
    this.url = url
    this.isGuest = isGuest
    this.#forget = forget
  }

  use(route: Route): void {
    this.#route = route
  }

  get bufferedAmount(): number {
    return this.#route?.waitingBytes() ?? 0
  }

  addEventListener(type: string, run: (event: { readonly data: unknown }) => void): void {
    this.#listeners.push({ type, run })
  }

  send(bytes: Uint8Array): void {
    if (this.readyState === OPEN) this.#route?.send(bytes)
  }

  close(): void {
    if (this.readyState === CLOSED) return
    this.#route?.close()
    queueMicrotask(() => this.closed())
  }

  take(said: Said): void {
    if (said.op === 'opened') this.opened()
    else if (said.op === 'frame') this.frame(said.bytes)
    else this.closed()
  }

  opened(): void {
    if (this.readyState !== CONNECTING) return
    this.readyState = OPEN
    this.#tell('open', undefined)
  }

  frame(bytes: Uint8Array): void {
    // Like the platform's sockets: a buffer of its own.
    if (this.readyState === OPEN) this.#tell('message', bytes.slice().buffer)
  }

  closed(): void {
    if (this.readyState === CLOSED) return
    this.readyState = CLOSED
    this.#forget(this.number)
    this.#tell('close', undefined)
  }

  #tell(event: string, data: unknown): void {
    for (const { type, run } of this.#listeners) if (type === event) run({ data })
  }
}
