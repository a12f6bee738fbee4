/** The client side of a WebSocket connection, for browsers and Node.js. The session sets the reconnect delay. */
import type { ClientSession, Link, LinkClose, Scheduler } from '@joinery/sync'

/** The subset of the `WebSocket` API that is used. The `ws` package also satisfies it. */
export interface WebSocketLike {
  /** The form in which binary messages are delivered. The client sets it to `arraybuffer`. */
  binaryType: string
  /** The state of the connection, which is 1 while it is open. */
  readonly readyState: number
  /** The bytes that are queued but not yet sent. */
  readonly bufferedAmount: number
  /** Sends one binary message. On a parked connection, it is also called with the string `ping`, to send as text. */
  send(data: Uint8Array): void
  /** Starts the closing handshake, with an optional WebSocket status code. */
  close(code?: number): void
  /** Listens for messages, or for changes of the connection's state. */
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void
}

/** Starts connecting to a URL, like `new WebSocket(url)`. */
export type OpenWebSocket = (url: string) => WebSocketLike

/** The part of `ClientSession` that a connection uses. */
export interface ConnectedSession
  extends Pick<ClientSession, 'online' | 'retryInMs' | 'connected' | 'disconnected' | 'receive'>,
    Partial<Pick<ClientSession, 'probe' | 'isAwaited'>> {}

export interface WebSocketConnectionOptions {
  /** The server's `ws:` or `wss:` URL. */
  readonly url: string
  readonly session: ConnectedSession
  readonly scheduler: Scheduler
  /** Opens a socket. Uses the platform's `WebSocket` by default. */
  readonly open?: OpenWebSocket
  /** Called with the cause of a connection failure, if the platform gives one. Runs before the session is notified. */
  readonly onError?: (error: unknown) => void
}

export interface WebSocketConnection {
  /**
   * Reconnects immediately instead of waiting. If an open or opening connection is dead, it is replaced within seconds.
   * Call this when the network may have changed.
   */
  retryNow(): void
  /** Closes the connection permanently. The session can be attached to another connection immediately. */
  close(): void
}

const OPEN = 1
/** Connect timeout. Without it, an attempt started while offline would keep retransmitting for minutes. */
const OPEN_MS_MAX = 30_000
/** How long a pending connection attempt may continue after `retryNow` before it is replaced. */
const OVERDUE_MS = 3_000

/** Number of checks for unsent edits per reconnect delay. The delay is random, so clients check at different times. */
const LOOKS = 10

/** Connects a session, and keeps it connected until `close`. */
export function connectWebSocket(options: WebSocketConnectionOptions): WebSocketConnection {
  const { url, session, scheduler, open = openPlatformSocket, onError = () => {} } = options
  /** The current socket. Events from others are ignored, since an abandoned socket may close much later. */
  let socket: WebSocketLike | undefined
  /** The socket that the session was last connected to. */
  let opened: WebSocketLike | undefined
  let cancelRetry: (() => void) | undefined
  let cancelOverdue: (() => void) | undefined
  let isHurried = false
  let closed = false

  function attempt(): void {
    cancelRetry = undefined
    try {
      listen(open(url))
    } catch (error) {
      // `open` can throw, for example for a blocked URL. Defer the error to avoid re-entering the caller.
      scheduler.soon(() => {
        onError(error)
        lost()
      })
    }
  }

  function lost(): void {
    session.disconnected()
    const waitMs = closed ? undefined : session.retryInMs
    if (waitMs !== undefined) cancelRetry = retryLater(options, waitMs, attempt)
  }

  function listen(current: WebSocketLike): void {
    socket = current
    const ended = (): void => {
      if (socket !== current) return
      socket = undefined
      cancelOverdue?.()
      lost()
    }
    const failed = (error: unknown): void => {
      onError(error)
      scheduler.soon(ended)
    }
    isHurried = false
    replaceAfter(OPEN_MS_MAX)
    current.binaryType = 'arraybuffer'
    current.addEventListener('open', () => {
      if (socket !== current) return
      opened = current
      session.connected(linkOver(current, { ended, failed }))
    })
    current.addEventListener('message', ({ data }) => {
      if (socket !== current || opened !== current) return
      // Avoid `instanceof ArrayBuffer`, which fails for a socket from another realm.
      session.receive(typeof data === 'object' ? new Uint8Array(data as ArrayBuffer) : new Uint8Array(0))
    })
    // Browsers provide no error details.
    current.addEventListener('error', (event?: { readonly error?: unknown }) => {
      if (event?.error !== undefined && socket === current) onError(event.error)
      // Node 22 emits no `close` event after a failed handshake.
      if (opened !== current) ended()
    })
    current.addEventListener('close', ended)
  }

  /** Starts a new attempt unless the current one has connected within `ms`. */
  function replaceAfter(ms: number): void {
    cancelOverdue?.()
    cancelOverdue = scheduler.after(ms, () => {
      const before = socket
      if (session.online || before === undefined) return
      socket = undefined
      session.disconnected()
      before.close(1000)
      attempt()
    })
  }

  attempt()
  return {
    retryNow() {
      if (session.online) session.probe?.()
      else if (cancelRetry !== undefined) {
        cancelRetry()
        attempt()
      } else if (!isHurried) {
        // Shorten the timeout only once, so that repeated `retryNow` calls do not postpone the next attempt.
        isHurried = true
        replaceAfter(OVERDUE_MS)
      }
    },
    close() {
      closed = true
      cancelRetry?.()
      cancelOverdue?.()
      cancelRetry = undefined
      const before = socket
      socket = undefined
      before?.close(1000)
      // Notify the session later, because it may be the caller of `close`.
      if (before !== undefined && before === opened) scheduler.soon(lost)
    },
  }
}

/** Calls `attempt` after `waitMs`, or earlier if `session.isAwaited`. Returns a function that cancels it. */
function retryLater({ session, scheduler }: WebSocketConnectionOptions, waitMs: number, attempt: () => void) {
  // Also check the deadline, because each timer in a hidden page may fire up to a minute late.
  const untilMs = scheduler.nowMs() + waitMs
  const wait = (parts: number): (() => void) =>
    scheduler.after(waitMs / LOOKS, () => {
      if (parts === 1 || session.isAwaited || scheduler.nowMs() >= untilMs) attempt()
      else cancel = wait(parts - 1)
    })
  let cancel = wait(LOOKS)
  return (): void => cancel()
}

interface LinkEnds {
  readonly ended: () => void
  readonly failed: (error: unknown) => void
}

function linkOver(socket: WebSocketLike, { ended, failed }: LinkEnds): Link {
  return {
    get waitingBytes() {
      return socket.bufferedAmount
    },
    send(frame) {
      if (socket.readyState !== OPEN) return
      try {
        // An empty frame stands for a text message, in both directions.
        socket.send(frame.length > 0 ? frame : ('ping' as never))
      } catch (error) {
        socket.close(1000)
        failed(error)
      }
    },
    // Browsers do not allow the other protocol close codes, so always use 1000 (normal closure).
    close: (_code: LinkClose) => socket.close(1000),
    drop() {
      socket.close(1000)
      // Report the disconnect now: the platform would wait about 30 seconds for the close handshake.
      ended()
    },
  }
}

/** Opens a socket with the global `WebSocket`. Throws if the platform has none. */
export function openPlatformSocket(url: string): WebSocketLike {
  const { WebSocket } = globalThis as { WebSocket?: new (url: string) => WebSocketLike }
  if (WebSocket === undefined) throw new TypeError('this platform has no WebSocket: pass `open`')
  return new WebSocket(url)
}
