/**
 * The client's end of a WebSocket connection, in browsers and Node. It keeps a session connected and reconnects after the delay that the
 * session chooses.
 */
import type { ClientSession, Link, LinkClose, Scheduler } from '@joinery/sync'

/** The part of the platform's `WebSocket` that is used; the one of the package `ws` fits, too. */
export interface WebSocketLike {
  binaryType: string
  readonly readyState: number
  readonly bufferedAmount: number
  send(data: Uint8Array): void
  close(code?: number): void
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void
}

export type OpenWebSocket = (url: string) => WebSocketLike

/** The part of `ClientSession` that a connection uses. */
export interface ConnectedSession
  extends Pick<ClientSession, 'online' | 'retryInMs' | 'connected' | 'disconnected' | 'receive'>,
    Partial<Pick<ClientSession, 'probe' | 'isAwaited'>> {}

export interface WebSocketConnectionOptions {
  /** `ws:` or `wss:`. */
  readonly url: string
  readonly session: ConnectedSession
  readonly scheduler: Scheduler
  /** The platform's WebSocket by default. */
  readonly open?: OpenWebSocket
  /** Called with the reason why a connection fails, if the platform gives one, before the session is notified. */
  readonly onError?: (error: unknown) => void
}

export interface WebSocketConnection {
  /**
   * Reconnects at once instead of waiting. A connection that is open, or being opened, is replaced within seconds if it is dead. Call it
   * when the network may have changed.
   */
  retryNow(): void
  /** Ends the connection for good. The session can be given to another one at once. */
  close(): void
}

const OPEN = 1
/** Time for an attempt. One that began without a network would retry its packets for minutes, at growing intervals. */
const OPEN_MS_MAX = 30_000
/** Time that is left for an attempt after `retryNow`: a new one may do better. */
const OVERDUE_MS = 3_000

/** How often a client that waits looks whether edits wait, too. Since each waits for another time, those that have some do not all connect at once. */
const LOOKS = 10

/** Connects a session, and keeps it connected until `close`. */
export function connectWebSocket(options: WebSocketConnectionOptions): WebSocketConnection {
  const { url, session, scheduler, open = openPlatformSocket, onError = () => {} } = options
  /** Only its events reach the session. A socket that was given up may report its end much later. */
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
      // Such as for an address that a page may not connect to. Reported later, not in the middle of the caller.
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
      // Not `instanceof ArrayBuffer`: a socket of another realm has its own.
      session.receive(typeof data === 'object' ? new Uint8Array(data as ArrayBuffer) : new Uint8Array(0))
    })
    // A close follows. Browsers do not say why.
    current.addEventListener('error', (event?: { readonly error?: unknown }) => {
      if (event?.error !== undefined && socket === current) onError(event.error)
    })
    current.addEventListener('close', ended)
  }

  /** Begins another attempt unless the present one has connected by then. */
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
        // Further calls do not postpone it.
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
      // Not in the middle of the caller, which may be the session.
      if (before !== undefined && before === opened) scheduler.soon(lost)
    },
  }
}

/** Calls `attempt` after the wait, or earlier if edits wait, too. Returns a function that cancels it. */
function retryLater({ session, scheduler }: WebSocketConnectionOptions, waitMs: number, attempt: () => void) {
  // Timers of hidden pages may be a minute late, each. Then the time ends the wait, and not the number of parts.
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
        socket.send(frame)
      } catch (error) {
        socket.close(1000)
        failed(error)
      }
    },
    // A page may only close with the code for a normal end.
    close: (_code: LinkClose) => socket.close(1000),
    drop() {
      socket.close(1000)
      // The platform would wait for an answer first, for half a minute.
      ended()
    },
  }
}

/** The platform's own. Throws where there is none. */
export function openPlatformSocket(url: string): WebSocketLike {
  const { WebSocket } = globalThis as { WebSocket?: new (url: string) => WebSocketLike }
  if (WebSocket === undefined) throw new TypeError('this platform has no WebSocket: pass `open`')
  return new WebSocket(url)
}
