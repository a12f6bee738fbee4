/**
 * Multiplexes the sessions of several tabs over one WebSocket. The server gets only the first `hello`, and all sessions
 * get its `welcome`. Requests are renumbered, and document frames are routed to the subscribing session.
 */
import { Writer } from '@joinery/core'
import { decodeServerFrame, encodeFrame, features, kinds } from '@joinery/sync'
import { parkKind, wakeKind } from '@joinery/sync/internal'
import type { OpenWebSocket, WebSocketLike } from '@joinery/transport/websocket'

/** One session's endpoint on the shared socket. */
export interface Port {
  opened(): void
  frame(bytes: Uint8Array): void
  closed(): void
}

interface Request {
  readonly port: Port
  /** The original request number, assigned by the session. */
  readonly number: number
}

const OPEN = 1

export class SharedSocket {
  readonly #open: OpenWebSocket
  readonly #nowMs: () => number
  readonly #ports = new Set<Port>()
  #socket: WebSocketLike | undefined
  #hello: Uint8Array | undefined
  /** The session whose credential was most recently sent to the server. */
  #sponsor: Port | undefined
  /** The newest protocol version supported by all tabs seen so far, which may run different releases. */
  #newest = 0x7f
  #welcome: { readonly frame: Uint8Array; readonly atMs: number } | undefined
  /** Sessions that have sent `hello` and are waiting for `welcome`. */
  readonly #greeting = new Set<Port>()
  readonly #requests = new Map<number, Request>()
  readonly #handles = new Map<number, Port>()
  /** Sessions subscribed to the list of accessible documents. */
  readonly #listing = new Set<Port>()
  #lastRequest = 0
  /** Sessions whose `hello` was not forwarded. The `auth` frame that follows it is dropped too. */
  readonly #greeted = new Set<Port>()
  /** True if nothing was received since the socket was opened or since a session's `hello` or ping. */
  #silent = false
  /** True from `park` until any session sends `hello`. */
  #isParked = false
  /** Sessions that have not sent `hello` since `park`. */
  readonly #parked = new Set<Port>()
  /** The multipart batch being uploaded. The server accepts only one at a time. */
  #uploading: { readonly port: Port; readonly handle: number } | undefined
  #uploads: { readonly port: Port; readonly bytes: Uint8Array; readonly handle: number }[] = []

  constructor(open: OpenWebSocket, nowMs: () => number) {
    this.#open = open
    this.#nowMs = nowMs
  }

  get waitingBytes(): number {
    return this.#socket?.bufferedAmount ?? 0
  }

  /** @param isGuest the session has no credential, so it may only use a connection that the server has accepted. */
  attach(port: Port, url: string, isGuest?: boolean): void {
    if (isGuest && this.#welcome === undefined) {
      // Wake the server, so that the next attempt finds a session.
      if (this.#isParked) this.#unsubscribe(0)
      queueMicrotask(() => port.closed())
      return
    }
    this.#ports.add(port)
    if (this.#socket === undefined) this.#connect(url)
    else if (this.#socket.readyState === OPEN) queueMicrotask(() => this.#ports.has(port) && port.opened())
  }

  /** Removes a session after it has ended or its tab has closed. */
  detach(port: Port): void {
    if (!this.#ports.delete(port)) return
    for (const all of [this.#greeting, this.#greeted, this.#listing, this.#parked]) all.delete(port)
    this.#uploads = this.#uploads.filter((upload) => upload.port !== port)
    for (const [handle, owner] of this.#handles) if (owner === port) this.#unsubscribe(handle)
    if (this.#ports.size > 0 && !this.#silent) return
    this.#socket?.close(1000)
    // The session gave up on an unresponsive connection. Close it for all sessions, so they need not time out too.
    if (this.#silent && this.#socket !== undefined) this.#closed(this.#socket)
  }

  #connect(url: string): void {
    const socket = this.#open(url)
    this.#socket = socket
    this.#silent = true
    socket.binaryType = 'arraybuffer'
    socket.addEventListener('open', () => {
      for (const port of [...this.#ports]) port.opened()
    })
    socket.addEventListener('message', ({ data }) => {
      // Not `instanceof ArrayBuffer`: a socket from another realm uses that realm's `ArrayBuffer` class.
      const bytes = typeof data === 'object' ? new Uint8Array(data as ArrayBuffer) : new Uint8Array(0)
      if (this.#socket === socket) this.#received(bytes)
    })
    socket.addEventListener('error', () => {
      // Treat any error as a close: browsers give no reason, and Node 22 emits no `close` after a failed handshake.
      this.#closed(socket)
    })
    socket.addEventListener('close', () => this.#closed(socket))
  }

  #closed(socket: WebSocketLike): void {
    if (this.#socket !== socket) return
    const ports = [...this.#ports]
    this.#socket = undefined
    this.#hello = undefined
    this.#welcome = undefined
    this.#silent = false
    this.#ports.clear()
    this.#parked.clear()
    this.#forgetSession()
    for (const port of ports) port.closed()
  }

  #forgetSession(): void {
    this.#isParked = false
    this.#uploading = undefined
    this.#uploads = []
    for (const all of [this.#greeting, this.#greeted, this.#listing, this.#requests, this.#handles]) all.clear()
  }

  /** Handles an outgoing frame from a session. */
  send(port: Port, bytes: Uint8Array): void {
    if (!this.#ports.has(port)) return
    if (bytes[0] === kinds.hello) this.#parked.delete(port)
    if (this.#parked.has(port)) {
      // A text ping, or a frame that crossed `park` and may have to wake the server. Neither is for the next session.
      if (!this.#isParked) return
      this.#silent ||= typeof bytes === 'string'
      this.#send(bytes)
      return
    }
    const [number, at] = varint(bytes, 1)
    switch (bytes[0]) {
      case kinds.hello:
        this.#silent ||= this.#welcome === undefined
        this.#greet(port, bytes)
        break
      case kinds.auth:
        if (this.#greeted.delete(port)) break
        this.#sponsor = port
        this.#send(bytes)
        break
      case kinds.subscribe:
        this.#lastRequest += 1
        this.#requests.set(this.#lastRequest, { port, number })
        this.#send(renumbered(bytes, this.#lastRequest, at))
        break
      case kinds.list:
        // The server resends the whole list, which goes to every subscribed session.
        this.#listing.add(port)
        this.#send(bytes)
        break
      case kinds.ping:
        this.#silent = true
        this.#send(bytes)
        break
      case kinds.pong:
        break
      default:
        // Ignore late frames for a document that now belongs to another session.
        if (this.#handles.get(number) !== port) break
        if (bytes[0] === kinds.upload) this.#upload(port, bytes, number)
        else this.#send(bytes)
        if (bytes[0] === kinds.unsubscribe) this.#left(number)
    }
  }

  #greet(port: Port, hello: Uint8Array): void {
    if (this.#hello !== undefined && !isSameReplica(hello, this.#hello)) {
      const message = 'tabs that share storage must use the same url, tenant and node'
      const retry = { retryAfterMs: 0, windowMs: 0 }
      port.frame(encodeFrame({ kind: 'goodbye', code: 'permission_denied', message, ...retry }))
      this.detach(port)
      port.closed()
      return
    }
    const newest = hello[NEWEST_AT] as number
    const isLess = newest < this.#newest
    if (isLess) this.#newest = newest
    if (this.#hello === undefined || this.#isParked) {
      this.#forgetSession()
      this.#sponsor = port
      this.#hello = hello.slice()
      this.#hello[NEWEST_AT] = this.#newest
      this.#send(this.#hello)
    } else if (isLess && this.#socket !== undefined) {
      // The connection may use a newer protocol than this tab speaks: all sessions connect again with the older one.
      this.#socket.close(1000)
      this.#closed(this.#socket)
      return
    } else if (hello[FEATURES_AT] === features.auth) this.#greeted.add(port)
    if (this.#welcome === undefined) this.#greeting.add(port)
    else port.frame(later(this.#welcome.frame, this.#nowMs() - this.#welcome.atMs))
  }

  #received(bytes: Uint8Array): void {
    const [number, at] = varint(bytes, 1)
    this.#silent = false
    if (bytes[0] === parkKind) {
      this.#isParked = true
      this.#welcome = undefined
      for (const port of this.#ports) this.#parked.add(port)
    }
    switch (bytes[0]) {
      case parkKind:
      case wakeKind:
      case undefined:
        for (const port of this.#parked) port.frame(bytes)
        break
      case kinds.welcome:
        this.#welcome = { frame: bytes, atMs: this.#nowMs() }
        for (const port of this.#greeting) port.frame(bytes)
        this.#greeting.clear()
        break
      case kinds.goodbye:
      case kinds.pong:
        // Report a refused credential only to the session that sent it. Other sessions reconnect with their own.
        for (const port of this.#ports) if (port === this.#sponsor || !refusesCredential(bytes)) port.frame(bytes)
        break
      case kinds.listed:
        for (const port of this.#listing) port.frame(bytes)
        break
      case kinds.ping: {
        const pong = bytes.slice()
        pong[0] = kinds.pong
        this.#send(pong)
        break
      }
      case kinds.subscribed:
        this.#subscribed(bytes, number, at)
        break
      case kinds.refused:
        // Batch number 0 means that a request was refused, not a batch.
        if (bytes[at] === 0) this.#answer(bytes, number, at)
        else {
          this.#handles.get(number)?.frame(bytes)
          this.#voided(number)
        }
        break
      default: {
        const port = this.#handles.get(number)
        if (bytes[0] === kinds.closed) this.#left(number)
        port?.frame(bytes)
      }
    }
  }

  #subscribed(bytes: Uint8Array, request: number, at: number): void {
    const [handle] = varint(bytes, at)
    const port = this.#requests.get(request)?.port
    if (port !== undefined && this.#ports.has(port)) {
      this.#handles.set(handle, port)
      this.#answer(bytes, request, at)
    } else {
      this.#requests.delete(request)
      this.#unsubscribe(handle)
    }
  }

  #answer(bytes: Uint8Array, request: number, at: number): void {
    const asked = this.#requests.get(request)
    this.#requests.delete(request)
    if (asked !== undefined && this.#ports.has(asked.port)) asked.port.frame(renumbered(bytes, asked.number, at))
  }

  /** Cleans up after a document subscription has ended. */
  #left(handle: number): void {
    this.#handles.delete(handle)
    this.#voided(handle)
  }

  /** Abandons the document's multipart upload, if any, so that queued uploads can proceed. */
  #voided(handle: number): void {
    if (this.#uploading?.handle === handle) this.#uploaded()
  }

  #unsubscribe(handle: number): void {
    this.#left(handle)
    this.#send(encodeFrame({ kind: 'unsubscribe', handle }))
  }

  #upload(port: Port, bytes: Uint8Array, handle: number): void {
    if (this.#uploading !== undefined && this.#uploading.port !== port) {
      this.#uploads.push({ port, bytes, handle })
      return
    }
    const { isFirst, isLast } = placeOf(bytes)
    // Drop the remaining parts of a batch that has been refused.
    if (!isFirst && this.#uploading?.handle !== handle) return
    this.#uploading = { port, handle }
    this.#send(bytes)
    if (isLast) this.#uploaded()
  }

  #uploaded(): void {
    this.#uploading = undefined
    const next = this.#uploads
    this.#uploads = []
    for (const { port, bytes, handle } of next)
      if (this.#handles.get(handle) === port) this.#upload(port, bytes, handle)
  }

  #send(bytes: Uint8Array): void {
    if (this.#socket?.readyState === OPEN) this.#socket.send(bytes)
  }
}

function varint(bytes: Uint8Array, from: number): readonly [value: number, at: number] {
  let value = 0
  let factor = 1
  for (let at = from; at < bytes.length; at += 1) {
    const byte = bytes[at] as number
    value += (byte & 0x7f) * factor
    if (byte < 0x80) return [value, at + 1]
    factor *= 0x80
  }
  return [value, bytes.length]
}

/** Returns a copy of the frame with its first varint replaced. `at` is the offset just after that varint. */
function renumbered(bytes: Uint8Array, number: number, at: number): Uint8Array {
  const writer = new Writer(bytes.length + 8)
  writer.byte(bytes[0] as number)
  writer.varint(number)
  writer.append(bytes.subarray(at))
  return writer.finish()
}

/** Advances the server time in a cached `welcome` frame, because sessions set their clocks from it. */
function later(welcome: Uint8Array, sinceMs: number): Uint8Array {
  const frame = decodeServerFrame(welcome)
  if (frame.kind !== 'welcome') return welcome
  return encodeFrame({ ...frame, serverMicros: frame.serverMicros + Math.max(0, Math.round(sinceMs * 1000)) })
}

function refusesCredential(bytes: Uint8Array): boolean {
  const frame = decodeServerFrame(bytes)
  return frame.kind === 'goodbye' && (frame.code === 'unauthenticated' || frame.code === 'permission_denied')
}

/** Reads the header of an upload frame. Layout: handle, batch, flags, total, offset, then the payload. */
function placeOf(bytes: Uint8Array): { readonly isFirst: boolean; readonly isLast: boolean } {
  const numbers: number[] = []
  let at = 1
  while (numbers.length < 5) {
    const [value, next] = varint(bytes, at)
    numbers.push(value)
    at = next
  }
  const [total = 0, offset = 0] = numbers.slice(3)
  return { isFirst: offset === 0, isLast: offset + bytes.length - at >= total }
}

/** Offset of the newest supported version in `hello`, after kind, magic and oldest version (one byte per version). */
const NEWEST_AT = 6
const FEATURES_AT = 7

/** Returns whether two `hello` frames have the same tenant and node. */
function isSameReplica(a: Uint8Array, b: Uint8Array): boolean {
  return replicaIn(a).join() === replicaIn(b).join()
}

/** Returns the tenant and node bytes of a `hello` frame, which follow the versions and features. */
function replicaIn(hello: Uint8Array): Uint8Array {
  const from = varint(hello, FEATURES_AT)[1]
  let at = from
  for (let i = 0; i < 2; i += 1) {
    const [length, begin] = varint(hello, at)
    at = begin + length
  }
  return hello.subarray(from, at)
}
