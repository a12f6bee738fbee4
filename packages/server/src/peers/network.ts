/**
 * Maintains one TLS connection to each other server on the same store, mutually authenticated by a shared secret. A
 * call that gets no timely response fails, and the caller then does the work itself.
 */
import type { Scheduler, Store } from '@joinery/sync'
import { type NodeTransport, secretAuthentication, TransportError } from '@joinery/transport/nodes'
import { tcpTransport } from '@joinery/transport/tcp'
import { Calls, TooLong } from './calls.ts'
import { type PeerLimits, peerLimits } from './limits.ts'
import { type Call, type ConsoleCall, decodeMessage, encodeMessage, type Head, type Note } from './message.ts'
import { ServerList } from './server-list.ts'

/** The address and shared secret of a `PeerNetwork`. */
export interface PeerNetworkOptions {
  /** The address, `tcp://HOST:PORT`, on which this server listens and to which its peers connect. */
  readonly listen: string
  /** The secret shared by all servers; at least 32 bytes. */
  readonly secret: Uint8Array
  /** Returns cryptographically secure random bytes. */
  readonly random: (bytes: number) => Uint8Array
  /** Must have a monotonic clock. */
  readonly scheduler: Scheduler
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<PeerLimits>
}

/** Handlers for peer connections and messages. They must not throw. */
export interface PeerEvents {
  /** A connection to another server was established. */
  connected(server: string): void
  /** The connection to another server has ended. */
  disconnected(server: string): void
  /** Handles a call and resolves to the response. If it rejects, the calling server does the work itself. */
  asked(server: string, call: Call, body: Uint8Array): Promise<unknown>
  /** Handles a message that needs no response. */
  told(server: string, note: Note, body: Uint8Array): void
  /** Reports how many other servers are running, and how many of them are unreachable. */
  counted(running: number, unreachable: number): void
  /** Reports a problem for the operator's log. */
  warning(message: string, cause: unknown): void
}

/** Server names are random, so a restarted server counts as a new peer. */
const NAME_BYTES = 15
const CLUSTER = 'joinery serve'
/** Pings detect silently dropped connections. Hung servers are detected by call timeouts and the server list. */
const PING_MS = 1_000
const SILENT_MS = 5_000
const TOLD_MS = 60_000
/** Servers trust each other, so their messages are not rate-limited. */
const UNLIMITED = Number.MAX_SAFE_INTEGER

/** Maintains one TLS connection to each other server on the same store, authenticated by a shared secret. */
export class PeerNetwork {
  /** This server's name among its peers, chosen at random on each start. */
  readonly self: string
  /** The limits in effect: the defaults, with any overrides applied. */
  readonly limits: PeerLimits
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  readonly #transport: NodeTransport
  readonly #calls: Calls
  readonly #outbox: (readonly [server: string, message: Uint8Array])[] = []
  /** For each server that timed out, the time until which no writes are forwarded to it. */
  readonly #resting = new Map<string, number>()
  /** When each connection error code was last logged. */
  readonly #toldMs = new Map<string, number>()
  readonly #leave = new Map<string, () => void>()
  /** Handles queries from the consoles of other servers. */
  answerConsole: ((question: unknown) => Promise<unknown>) | undefined
  readonly #watchers: Pick<PeerEvents, 'connected' | 'disconnected' | 'told'>[] = []
  #address = ''
  #events: PeerEvents | undefined
  #list: ServerList | undefined

  /** Throws `TransportError`: `TRANSPORT_ADDRESS` for a bad address, or `TRANSPORT_IDENTITY` for a short secret. */
  constructor({ listen, secret, random, scheduler, limits }: PeerNetworkOptions) {
    this.self = Buffer.from(random(NAME_BYTES)).toString('base64url')
    this.limits = { ...peerLimits, ...limits }
    this.scheduler = scheduler
    this.#calls = new Calls({
      scheduler,
      limits: this.limits,
      onLate: (server) => void this.#resting.set(server, scheduler.nowMs() + this.limits.restMs),
    })
    const { messageBytesMax, waitingBytesMax } = this.limits
    this.#transport = tcpTransport({
      listen,
      node: this.self,
      region: CLUSTER,
      cluster: CLUSTER,
      authentication: secretAuthentication(secret),
      scheduler,
      randomBytes: random,
      limits: {
        messageBytesMax,
        waitingBytesMax,
        pingMs: PING_MS,
        silentMsMax: SILENT_MS,
        idleMsMax: UNLIMITED,
        receivedMessagesPerSecondMax: UNLIMITED,
        receivedBytesPerSecondMax: UNLIMITED,
      },
    })
  }

  /** Registers the handlers for peer events. Must be called before `open`. */
  serve(events: PeerEvents): void {
    this.#events = events
  }

  /** Registers additional handlers, for a feature that has its own messages. */
  watch(watcher: Pick<PeerEvents, 'connected' | 'disconnected' | 'told'>): void {
    this.#watchers.push(watcher)
  }

  /** Listens, and connects to the other servers on the store. Throws `TRANSPORT_UNAVAILABLE`. */
  async open(store: Pick<Store, 'identity' | 'values' | 'setValue'>): Promise<void> {
    const { self, scheduler } = this
    const events = this.#events
    if (events === undefined) throw new Error('no handler is registered for peer messages')
    const address = await this.#transport.open({
      message: (from, bytes) => this.#receive(from, bytes),
      connected: ({ node }) => this.#connected(node),
      disconnected: (node) => this.#disconnected(node),
      refused: (code, { remote = '', detail = '' }) => this.#refused(remote, new TransportError(code, detail)),
    })
    this.#address = address
    this.#list = new ServerList({
      store,
      self,
      address,
      scheduler,
      onWarning: (message, cause) => events.warning(message, cause),
      onRead: () => {
        const running = this.#list?.running.size ?? 0
        events.counted(running, running - this.connected().length)
      },
      onFound: (server, at) => {
        // Only one side connects. If both did, closing the duplicate connection could lose messages.
        if (self < server) this.#leave.set(server, this.#transport.join(at))
        if (this.#transport.reaches(server)) this.#found(server)
      },
      onGone: (server) => {
        this.#leave.get(server)?.()
        this.#leave.delete(server)
        if (this.#transport.reaches(server)) this.#lost(server)
      },
    })
    await this.#list.start()
  }

  /** Where this server listens. */
  get address(): string {
    return this.#address
  }

  /** The addresses of the other running servers, by name. */
  get addresses(): ReadonlyMap<string, string> {
    return this.#list?.addresses ?? new Map()
  }

  /** Whether there is a connection to a server on the same store. */
  isConnected(server: string): boolean {
    return this.#list?.running.has(server) === true && this.#transport.reaches(server)
  }

  /** Whether there is a connection to the server that the store identifies as `seat`. */
  isConnectedAt(seat: string): boolean {
    const server = this.#list?.at(seat)
    return server !== undefined && this.isConnected(server)
  }

  /** Returns the names of the connected peers. */
  connected(): string[] {
    return [...(this.#list?.running ?? [])].filter((server) => this.#transport.reaches(server))
  }

  /** Whether a server is connected and has not timed out recently. */
  answers(server: string): boolean {
    if (!this.isConnected(server)) return false
    const untilMs = this.#resting.get(server)
    if (untilMs === undefined) return true
    if (this.scheduler.nowMs() < untilMs) return false
    this.#resting.delete(server)
    return true
  }

  /** Calls another server and resolves to its response. Rejects if the call fails or times out. */
  ask(server: string, ask: Call | ConsoleCall, body?: Uint8Array): Promise<unknown> {
    return this.#calls.begin(server, (call) => this.#send([server], { call, ask }, body))
  }

  /** Sends a one-way message, skipping peers whose send queue is full. Returns false if the message is too long. */
  tell(servers: Iterable<string>, note: Note, body?: Uint8Array): boolean {
    return this.#send(servers, { note }, body)
  }

  /** Queues a message for sending. Returns false if it is too long. */
  #send(servers: Iterable<string>, head: Head, body?: Uint8Array): boolean {
    const message = encodeMessage(head, body)
    if (message.length > this.limits.messageBytesMax) return false
    // Batch all messages of one event loop turn.
    if (this.#outbox.length === 0) this.scheduler.soon(() => this.#flush())
    for (const server of servers) this.#outbox.push([server, message])
    return true
  }

  #flush(): void {
    for (const [server, message] of this.#outbox.splice(0)) {
      if (this.#transport.reaches(server)) this.#transport.send(server, message)
    }
  }

  #receive(from: string, bytes: Uint8Array): void {
    this.#calls.heard(from)
    try {
      const { head, body } = decodeMessage(bytes)
      if ('note' in head) this.#told(from, head.note, body)
      else if ('ask' in head) void this.#answer(from, head.call, this.#asked(from, head.ask, body))
      else if ('failed' in head) this.#calls.fail(head.call, head.failed)
      else this.#calls.answered(head.call, head.answer)
    } catch (error) {
      this.#events?.warning(`a message from server ${from} could not be read`, error)
    }
  }

  #asked(from: string, ask: Call | ConsoleCall, body: Uint8Array): Promise<unknown> | undefined {
    if (ask.kind !== 'console') return this.#events?.asked(from, ask, body)
    return this.answerConsole?.(ask.question) ?? Promise.reject(new Error('this server has no console'))
  }

  async #answer(to: string, call: number, answer: Promise<unknown> | undefined): Promise<void> {
    try {
      if (!this.#send([to], { call, answer: await answer })) this.#send([to], { call, failed: TooLong.reason })
    } catch (error) {
      this.#send([to], { call, failed: (error as Error).message })
    }
  }

  /** Logs a failed connection at most once per `TOLD_MS` for each error code, because servers keep retrying. */
  #refused(remote: string, error: TransportError): void {
    const { code } = error
    const nowMs = this.scheduler.nowMs()
    if (nowMs - (this.#toldMs.get(code) ?? Number.NEGATIVE_INFINITY) < TOLD_MS) return
    this.#toldMs.set(code, nowMs)
    this.#events?.warning(`no connection with the server at ${remote}`, error)
  }

  #connected(server: string): void {
    if (this.#list?.running.has(server)) this.#found(server)
    else void this.#list?.refresh()
  }

  #disconnected(server: string): void {
    if (this.#list?.running.has(server)) this.#lost(server)
    this.#resting.delete(server)
  }

  #told(server: string, note: Note, body: Uint8Array): void {
    this.#events?.told(server, note, body)
    for (const watcher of this.#watchers) watcher.told(server, note, body)
  }

  #found(server: string): void {
    this.#events?.connected(server)
    for (const watcher of this.#watchers) watcher.connected(server)
  }

  #lost(server: string): void {
    this.#calls.lost(server)
    this.#events?.disconnected(server)
    for (const watcher of this.#watchers) watcher.disconnected(server)
  }

  /** Stops looking for other servers, and closes the connections to them. */
  async close(): Promise<void> {
    await this.#list?.close()
    await this.#transport.close()
  }
}
