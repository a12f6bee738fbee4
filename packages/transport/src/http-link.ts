/**
 * A WebSocket-like connection over HTTP long polling, for networks that block WebSockets. Frames are sent with POST
 * requests and received with GET requests, which adds a request's latency. A lost request closes the connection, and
 * the session resumes on the next one.
 */
import { encodeFrame, type Scheduler } from '@joinery/sync'
import { parseRetryAfter } from '@joinery/sync/internal'
import { framedBytes, joinFrames, splitFrames } from './framing.ts'
import { bodyBytesMax, connectMsMax, receivedFrameBytesMax } from './limits.ts'
import { fetchWithinOrigin } from './redirects.ts'
import { type OpenWebSocket, openPlatformSocket, type WebSocketLike } from './websocket.ts'

/** The subset of the Fetch API that this module requires. */
export type FetchFrames = (
  url: string,
  init: {
    readonly method: 'POST' | 'GET' | 'DELETE'
    readonly headers: Readonly<Record<string, string>>
    readonly body?: Uint8Array<ArrayBuffer>
    readonly signal?: AbortSignal
    readonly keepalive?: boolean
    /** Always set, because `fetch` would follow a redirect to any origin. */
    readonly redirect?: 'manual'
  },
) => Promise<{
  readonly ok: boolean
  readonly status?: number
  readonly headers?: { get(name: string): string | null }
  arrayBuffer(): Promise<ArrayBuffer>
  text(): Promise<string>
}>

/**
 * The header with a request's sequence number, counted from 1 separately for GET and POST. Browsers and proxies retry a
 * request if its response is lost. That response may have held frames, so a retry closes the connection.
 */
export const TURN_HEADER = 'X-Sync-Turn'

/** The header that identifies a connection. Its value is a secret, so it never appears in a URL. */
export const LINK_HEADER = 'X-Sync-Link'

/** Caps `Retry-After`, so that a wrong value cannot keep a client offline for long. */
const RETRY_AFTER_MS_MAX = 300_000

const CONNECTING = 0
const OPEN = 1
const CLOSED = 3

type Listener = (event: { readonly data: unknown; readonly error?: unknown }) => void

/** Returns a function that opens HTTP connections. It takes the WebSocket URL, with `ws:` or `wss:`. */
export function httpLinks(fetchFrames: FetchFrames = platformFetch): OpenWebSocket {
  return (url) => new HttpLink(`${url.replace(/^ws/, 'http')}/frames`, fetchFrames)
}

const platformFetch: FetchFrames = (url, init) => globalThis.fetch(url, init)

class HttpLink implements WebSocketLike {
  binaryType = 'arraybuffer'
  bufferedAmount = 0
  readyState = CONNECTING
  readonly #url: string
  readonly #fetch: FetchFrames
  readonly #leave = new AbortController()
  readonly #listeners: Record<string, Listener[]> = { open: [], close: [], error: [], message: [] }
  #queue: Uint8Array[] = []
  #sending = false
  /** The connection name, returned by the server in response to the first request. */
  #name: string | undefined
  #asked = 0
  #brought = 0

  constructor(url: string, fetchFrames: FetchFrames) {
    this.#url = url
    this.#fetch = fetchFrames
    // Emit `open` without contacting the server. Sending the first frame will show whether it is reachable.
    queueMicrotask(() => {
      if (this.readyState !== CONNECTING) return
      this.readyState = OPEN
      this.#tell('open')
    })
  }

  addEventListener(type: string, listener: Listener | (() => void)): void {
    this.#listeners[type]?.push(listener)
  }

  send(frame: Uint8Array): void {
    if (this.readyState !== OPEN) return
    // Copy the frame, because the caller may reuse its buffer.
    this.#queue.push(frame.slice())
    this.bufferedAmount += frame.length
    if (!this.#sending) void this.#sendAll()
  }

  close(): void {
    if (this.readyState === CLOSED) return
    this.readyState = CLOSED
    this.#leave.abort()
    this.#queue = []
    if (this.#name !== undefined) {
      const headers = { [LINK_HEADER]: this.#name }
      fetchWithinOrigin(this.#fetch, this.#url, { method: 'DELETE', headers, keepalive: true }).catch(() => {
        // Best effort: the server also closes idle connections.
      })
    }
    queueMicrotask(() => this.#tell('close'))
  }

  /** Emits `error` and closes the connection, like a WebSocket in Node.js. */
  #fail(error: unknown): void {
    // Ignore errors from requests that `close` aborted.
    if (this.readyState === CLOSED) return
    this.#tell('error', undefined, error)
    this.close()
  }

  async #sendAll(): Promise<void> {
    this.#sending = true
    try {
      while (this.#queue.length > 0 && this.readyState === OPEN) await this.#sendSome()
    } catch (error) {
      this.#fail(error)
    } finally {
      this.#sending = false
    }
  }

  async #sendSome(): Promise<void> {
    const frames = takeSome(this.#queue)
    const first = this.#name === undefined
    this.#brought += first ? 0 : 1
    const answer = await fetchWithinOrigin(this.#fetch, this.#url, {
      method: 'POST',
      headers: { 'Content-Type': 'application/octet-stream', ...this.#named(this.#brought) },
      body: joinFrames(frames),
      signal: this.#leave.signal,
    })
    if (!answer.ok) return this.#refused(await answer.text(), answer)
    for (const frame of frames) this.bufferedAmount -= frame.length
    if (!first) return
    this.#name = await answer.text()
    void this.#receiveAll()
  }

  /** Converts an error response to the `goodbye` frame that a WebSocket would get. Throws for a proxy's response. */
  #refused(body: string, { status, headers }: Awaited<ReturnType<FetchFrames>>): void {
    const { code, detail } = problemIn(body) ?? {}
    if (typeof code !== 'string' || typeof detail !== 'string') throw unexpected(status)
    const askedMs = parseRetryAfter(headers?.get('Retry-After') ?? null, Date.now()) ?? 0
    const retry = { retryAfterMs: Math.min(askedMs, RETRY_AFTER_MS_MAX), windowMs: 0 }
    const goodbye = encodeFrame({ kind: 'goodbye', code: code.toLowerCase(), message: detail, ...retry })
    this.#tell('message', goodbye.slice().buffer)
    this.close()
  }

  async #receiveAll(): Promise<void> {
    try {
      while (this.readyState === OPEN) await this.#receiveSome()
    } catch (error) {
      this.#fail(error)
    }
  }

  async #receiveSome(): Promise<void> {
    this.#asked += 1
    const headers = this.#named(this.#asked)
    const answer = await fetchWithinOrigin(this.#fetch, this.#url, {
      method: 'GET',
      headers,
      signal: this.#leave.signal,
    })
    // Check the content type: accepting a gateway's empty responses would cause a tight polling loop.
    const isOurs = answer.headers?.get('Content-Type')?.startsWith('application/octet-stream') ?? !answer.headers
    if (!answer.ok || !isOurs) throw unexpected(answer.status)
    const framed = splitFrames(new Uint8Array(await answer.arrayBuffer()), receivedFrameBytesMax)
    for (const frame of framed?.frames ?? []) this.#tell('message', frame.slice().buffer)
    if (framed === undefined || framed.ended) this.close()
  }

  #named(turn: number): Readonly<Record<string, string>> {
    return this.#name === undefined ? {} : { [LINK_HEADER]: this.#name, [TURN_HEADER]: `${turn}` }
  }

  #tell(type: string, data?: ArrayBuffer, error?: unknown): void {
    for (const listener of this.#listeners[type] ?? []) listener({ data, error })
  }
}

function problemIn(body: string): { readonly code?: unknown; readonly detail?: unknown } | undefined {
  try {
    return JSON.parse(body)
  } catch {
    // Not JSON, so probably a proxy's error page. The caller reports the HTTP status.
    return undefined
  }
}

function unexpected(status: number | undefined): Error {
  return new Error(`unexpected sync response: status ${status}`)
}

/** Dequeues as many frames as fit in one request, but at least one. */
function takeSome(queue: Uint8Array[]): Uint8Array[] {
  let bytes = 0
  const end = queue.findIndex((frame) => {
    bytes += framedBytes(frame)
    return bytes > bodyBytesMax
  })
  return queue.splice(0, end < 0 ? queue.length : Math.max(1, end))
}

/** Falls back to HTTP after this many consecutive WebSocket attempts have received no message. */
const FAILURES = 2

export interface FallbackOptions {
  readonly scheduler: Pick<Scheduler, 'after'>
  /** Opens a WebSocket. Uses the platform's `WebSocket` by default. */
  readonly webSocket?: OpenWebSocket
  readonly http?: OpenWebSocket
}

/**
 * Opens WebSockets, falling back to HTTP if two in a row deliver nothing within ten seconds each. An `open` event does
 * not count as success, since some proxies forward only the handshake. After an HTTP connection ends, a WebSocket is
 * tried again, because the network may have changed.
 */
export function webSocketOrHttp(options: FallbackOptions): OpenWebSocket {
  const { scheduler, webSocket = openPlatformSocket, http = httpLinks() } = options
  let failures = 0
  return (url) => {
    if (failures >= FAILURES) {
      // Try a WebSocket next time, but fall back to HTTP after a single failure.
      failures = FAILURES - 1
      return http(url)
    }
    const socket = webSocket(url)
    let isWaiting = true
    const failed = (): void => {
      cancel()
      if (isWaiting) failures += 1
      isWaiting = false
    }
    const cancel = scheduler.after(connectMsMax, () => {
      // Count the failure now: an open socket may take much longer to emit `close`.
      failed()
      socket.close()
    })
    socket.addEventListener('message', () => {
      if (!isWaiting) return
      isWaiting = false
      failures = 0
      cancel()
    })
    socket.addEventListener('error', failed)
    socket.addEventListener('close', failed)
    return socket
  }
}
