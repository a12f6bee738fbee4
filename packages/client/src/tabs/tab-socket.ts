/** Virtual sockets over the connection that all tabs share, whether this tab or another one holds it. */
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'
import type { OpenSharedSocket } from '../client/storage-provider.ts'
import type { Bus } from './bus.ts'
import { type Port, SharedSocket } from './shared-socket.ts'

type Step =
  /** Sessions without a credential send `join`, which storage tabs of earlier releases ignore. */
  | { readonly op: 'open' | 'join'; readonly url: string }
  | { readonly op: 'frame'; readonly bytes: Uint8Array }
  | { readonly op: 'opened' | 'close' }

type Said = Step & { readonly socket: number }

const TOPIC = 'socket'
/** Placeholder id for this tab. */
const HERE = ''
const CONNECTING = 0
const OPEN = 1
const CLOSED = 3

export class TabSockets {
  readonly #bus: Bus
  /** The real connections by URL. Used only in the storage tab. */
  readonly #shared = new Map<string, SharedSocket>()
  #open: (() => SharedSocket) | undefined
  /** The tab that holds the real connections, or undefined if not yet known. */
  #leader: string | undefined
  /** Messages queued until the leader is known. */
  readonly #early: Said[] = []
  readonly #sockets = new Map<number, (step: Step) => void>()
  /** The virtual sockets of all tabs, if this tab holds the connection. */
  readonly #ports = new Map<string, readonly [SharedSocket, Port]>()
  readonly #watched = new Set([HERE])
  #opened = 0

  constructor(bus: Bus) {
    this.#bus = bus
    bus.on<Said>(TOPIC, (said, from) => {
      if (from === this.#leader) this.#sockets.get(said.socket)?.(said)
      else if (this.#leader === HERE) this.#serve(said, from)
    })
  }

  /** Returns a factory for virtual sockets. The storage tab uses `open` to create the real connection. */
  share(open: OpenWebSocket, nowMs: () => number): OpenSharedSocket {
    this.#shared.clear()
    // The URL fragment only serves to distinguish connections.
    this.#open = () => new SharedSocket((url) => open(url.replace(/#.*/, '')), nowMs)
    return (url, isGuest) => this.#socket(url, isGuest)
  }

  /** Records which tab holds the connection. Defaults to this tab. */
  moved(leader: string = HERE): void {
    const before = this.#leader
    this.#leader = leader
    for (const said of this.#early.splice(0)) if (this.#sockets.has(said.socket)) this.#post(said)
    if (before !== undefined && before !== leader) for (const take of [...this.#sockets.values()]) take({ op: 'close' })
  }

  #socket(url: string, isGuest: boolean | undefined): WebSocketLike {
    this.#opened += 1
    const socket = this.#opened
    const shared = this.#shared
    const listeners: (readonly [type: string, run: (event: { readonly data: unknown }) => void])[] = []
    let state = CONNECTING
    const emit = (event: string, data?: unknown): void => {
      for (const [type, run] of listeners) if (type === event) run({ data })
    }
    const take = (step: Step): void => {
      if (step.op === 'frame') {
        // Give each message its own buffer, as native WebSockets do.
        if (state === OPEN) emit('message', step.bytes.slice().buffer)
      } else if (step.op === 'opened') {
        if (state !== CONNECTING) return
        state = OPEN
        emit('open')
      } else if (this.#sockets.delete(socket)) {
        state = CLOSED
        emit('close')
      }
    }
    this.#sockets.set(socket, take)
    this.#post({ socket, op: isGuest ? 'join' : 'open', url })
    return {
      binaryType: 'arraybuffer',
      get readyState() {
        return state
      },
      get bufferedAmount() {
        return shared.get(url)?.waitingBytes ?? 0
      },
      addEventListener: (type: string, run: (event: { readonly data: unknown }) => void) => listeners.push([type, run]),
      send: (bytes) => {
        if (state === OPEN) this.#post({ socket, op: 'frame', bytes })
      },
      close: () => {
        if (state === CLOSED) return
        this.#post({ socket, op: 'close' })
        queueMicrotask(() => take({ op: 'close' }))
      },
    }
  }

  /** Sends a message to the storage tab. */
  #post(said: Said): void {
    if (this.#leader === undefined) this.#early.push(said)
    else if (this.#leader === HERE) this.#serve(said, HERE)
    else this.#bus.post(TOPIC, said, this.#leader)
  }

  #serve(said: Said, from: string): void {
    const { socket } = said
    const name = `${from}/${socket}`
    if ('url' in said) {
      const reply = (step: Step): void =>
        from === HERE ? this.#sockets.get(socket)?.(step) : this.#bus.post(TOPIC, { socket, ...step }, from)
      const shared = this.#shared.get(said.url) ?? this.#open?.()
      if (shared === undefined) return
      const port: Port = {
        opened: () => reply({ op: 'opened' }),
        frame: (bytes) => reply({ op: 'frame', bytes }),
        closed: () => {
          this.#ports.delete(name)
          reply({ op: 'close' })
        },
      }
      this.#shared.set(said.url, shared)
      this.#ports.set(name, [shared, port])
      this.#watch(from)
      shared.attach(port, said.url, said.op === 'join')
    } else if (said.op === 'frame') {
      const served = this.#ports.get(name)
      served?.[0].send(served[1], said.bytes)
    } else this.#detach(name)
  }

  #detach(name: string): void {
    const served = this.#ports.get(name)
    this.#ports.delete(name)
    served?.[0].detach(served[1])
  }

  /** Detaches a tab's sockets when the tab closes. A closing tab sends no message, so this watches its lock. */
  #watch(tab: string): void {
    if (this.#watched.has(tab)) return
    this.#watched.add(tab)
    this.#bus.whenGone(tab, () => {
      this.#watched.delete(tab)
      for (const name of [...this.#ports.keys()]) if (name.startsWith(`${tab}/`)) this.#detach(name)
    })
  }
}
