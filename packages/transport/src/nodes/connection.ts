/** A connection to one node: handshake, messages, keep-alive pings and timeouts. */
import type { Duplex } from 'node:stream'
import type { SecureContext, TLSSocket } from 'node:tls'
import type { Scheduler } from '@joinery/sync'
import { dialFailure } from '../dial-failure.ts'
import type { Authentication, Role } from './authentication.ts'
import { TransportError, type TransportRefusal } from './errors.ts'
import { encodeNodeFrame, frameKind, NodeFrameReader } from './frames.ts'
import { Greeting } from './greeting.ts'
import { type Bye, decodeBye, encodeBye, type Hello } from './hello.ts'
import { Intake } from './intake.ts'
import type { NodeTransportLimits } from './limits.ts'
import { Outflow } from './outflow.ts'
import { secureStream } from './secure-stream.ts'

/** State and callbacks shared by all connections of a transport. */
export interface ConnectionContext {
  readonly authentication: Authentication
  readonly secureContext: SecureContext
  readonly scheduler: Scheduler
  readonly limits: NodeTransportLimits
  hello(): Hello
  /** Registers the connection as the active one for `peer`, or returns a refusal code. */
  admit(connection: NodeConnection, peer: Hello): TransportRefusal | undefined
  opened(connection: NodeConnection): void
  message(connection: NodeConnection, bytes: Uint8Array): void
  /** Called periodically while the peer exceeds its rate limit. */
  flooded(connection: NodeConnection): void
  /** Called once when the connection ends. */
  closed(connection: NodeConnection, end: ConnectionEnd): void
}

export interface ConnectionEnd {
  /** Absent for a normal close. */
  readonly code?: TransportRefusal
  readonly detail: string
  /** The node name in the peer's `bye` frame, possibly empty. Absent if the peer did not send `bye`. */
  readonly saidBy?: string
}

/** How long the peer has to read the final frames before the socket is destroyed. */
const LAST_WORD_MS = 1_000

export class NodeConnection {
  readonly role: Role
  /** The dialled address, or the source address of an accepted connection. */
  readonly remote: string
  readonly openedAtMs: number
  readonly #context: ConnectionContext
  readonly #socket: TLSSocket
  readonly #greeting: Greeting
  readonly #reader: NodeFrameReader
  readonly #intake: Intake
  readonly #outflow: Outflow
  #peer: Hello | undefined
  #closed = false
  /** Whether incoming frames are processed. Stays true after `retire`, so that messages in flight are not lost. */
  #isListening = true
  #receivedAtMs: number
  #messageAtMs: number

  constructor(context: ConnectionContext, stream: Duplex, role: Role, remote: string) {
    const { authentication, scheduler, limits } = context
    this.#context = context
    this.role = role
    this.remote = remote
    this.openedAtMs = scheduler.nowMs()
    this.#receivedAtMs = this.openedAtMs
    this.#messageAtMs = this.openedAtMs
    this.#reader = new NodeFrameReader(limits.strangerFrameBytesMax)
    this.#socket = secureStream(stream, role, context.secureContext)
    this.#outflow = new Outflow(this.#socket, () => scheduler.nowMs())
    this.#intake = new Intake(this.#socket, scheduler, limits)
    this.#greeting = new Greeting({
      role,
      authentication,
      hello: context.hello(),
      send: (kind, body) => this.#outflow.write(encodeNodeFrame(kind, body)),
      admit: (peer) => context.admit(this, peer),
    })
    this.#listen(stream)
  }

  /** The peer's `hello`, once the peer is authenticated. */
  get peer(): Hello | undefined {
    return this.#peer
  }

  get waitingBytes(): number {
    return this.#outflow.waitingBytes
  }

  /** Sends a message. Returns false if the connection is not open, the message too large or the buffer full. */
  send(bytes: Uint8Array): boolean {
    const { limits, scheduler } = this.#context
    if (this.#closed || this.#peer === undefined || bytes.length > this.#peer.messageBytesMax) return false
    if (this.waitingBytes + bytes.length > limits.waitingBytesMax) return false
    this.#messageAtMs = scheduler.nowMs()
    this.#outflow.write(encodeNodeFrame(frameKind.message, bytes))
    return true
  }

  /** Closes the connection after flushing buffered data. */
  close(end: ConnectionEnd = { detail: '' }): void {
    if (this.#closed) return
    this.#isListening = false
    this.#leave(end)
  }

  /** Closes the connection in favour of another to the same node. Messages in flight are still received. */
  retire(end: ConnectionEnd = { detail: '' }): void {
    if (!this.#closed) this.#leave(end)
  }

  #leave(end: ConnectionEnd): void {
    const isMember = this.#peer !== undefined
    const bye: Bye = { code: end.code ?? '', node: isMember ? this.#context.hello().node : '' }
    this.#outflow.write(encodeNodeFrame(frameKind.bye, encodeBye(bye)))
    this.#endSoon()
    this.#finish(end)
  }

  #endSoon(): void {
    this.#socket.end()
    this.#context.scheduler.after(LAST_WORD_MS, () => this.#socket.destroy())
  }

  /** Destroys the connection immediately. */
  cut(end: ConnectionEnd): void {
    this.#isListening = false
    // Report first: destroying the socket may emit its own close event, with a less specific reason.
    this.#finish(end)
    this.#socket.destroy()
  }

  /** Checks revocation and timeouts, and sends a ping if one is due. Called about once a second. */
  tend(nowMs: number): void {
    const { limits } = this.#context
    const revoked = this.#peer && this.#greeting.revoked(this.#peer)
    if (revoked !== undefined) this.close({ code: revoked, detail: 'the list of trusted nodes has changed' })
    else if (this.#peer === undefined) {
      if (nowMs - this.openedAtMs >= limits.handshakeMsMax) {
        this.close({ code: 'TRANSPORT_HANDSHAKE_TIMEOUT', detail: 'the peer did not complete the handshake in time' })
      }
    } else if (nowMs - this.#receivedAtMs >= limits.silentMsMax) {
      this.cut({ code: 'TRANSPORT_SILENT', detail: 'the peer has been silent for too long' })
    } else if (this.#outflow.stalledMs(nowMs) >= limits.stalledMsMax) {
      this.cut({ code: 'TRANSPORT_STALLED', detail: 'the peer has stopped reading' })
    } else if (nowMs - this.#messageAtMs >= limits.idleMsMax) {
      this.close()
    } else if (nowMs - this.#outflow.writtenAtMs >= limits.pingMs) {
      this.#outflow.write(encodeNodeFrame(frameKind.ping, new Uint8Array(0)))
    }
  }

  /** Resets the silence timeout after this process was paused, since incoming data may not have been read yet. */
  excuse(nowMs: number): void {
    this.#receivedAtMs = nowMs
  }

  #listen(stream: Duplex): void {
    const socket = this.#socket
    const failed = (error: Error): void => this.cut(this.#failure(error))
    socket.on('error', failed)
    // Forward errors and the close of the underlying stream to the TLS socket, which reports them.
    stream.on('error', (error) => socket.destroy(error))
    stream.on('close', () => socket.destroy())
    socket.on(this.role === 'dialled' ? 'secureConnect' : 'secure', () => this.#secured())
    socket.on('data', (chunk: Uint8Array) => this.#receive(chunk))
    socket.on('end', () => socket.end())
    socket.on('close', () => {
      stream.destroy()
      this.#finish(this.#failure(undefined))
    })
  }

  #failure(error: Error | undefined): ConnectionEnd {
    const code = (error as { readonly code?: unknown } | undefined)?.code
    const isTls = typeof code === 'string' && /^ERR_(SSL|TLS)/.test(code)
    if (isTls) return { code: 'TRANSPORT_TLS', detail: code }
    // Closing is normal after authentication. An earlier close means a failed dial or an abandoned handshake.
    const detail = dialFailure(error) ?? 'the connection ended'
    return this.#peer === undefined ? { code: 'TRANSPORT_UNREACHABLE', detail } : { detail }
  }

  #secured(): void {
    const refusal = this.#greeting.begin(this.#socket)
    if (refusal !== undefined) this.close({ code: refusal, detail: "the peer's public key is not trusted" })
  }

  #receive(chunk: Uint8Array): void {
    if (!this.#isListening) return
    this.#receivedAtMs = this.#context.scheduler.nowMs()
    // Use a plain `Uint8Array` view, because `slice` on a `Buffer` does not copy.
    const bytes = new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length)
    let frames = 0
    const readable = this.#reader.push(bytes, (kind, body) => {
      frames += 1
      this.#take(kind, body)
      return this.#isListening
    })
    if (!readable) this.close({ code: 'TRANSPORT_TOO_LARGE', detail: 'a frame exceeds the size limit' })
    else if (this.#intake.count(frames, chunk.length)) this.#context.flooded(this)
  }

  #take(kind: number, body: Uint8Array): void {
    try {
      if (kind === frameKind.bye) this.#takeBye(body)
      else if (this.#peer === undefined) this.#greet(kind, body)
      else if (kind === frameKind.message) this.#message(body)
      else if (kind !== frameKind.ping || body.length > 0) {
        throw new TransportError('TRANSPORT_MALFORMED', `unexpected frame kind ${kind}`)
      }
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      this.close({ code: error.code as TransportRefusal, detail: error.message })
    }
  }

  #greet(kind: number, body: Uint8Array): void {
    const greeted = this.#greeting.take(kind, body)
    if (greeted === undefined) return
    const { peer, refusal } = greeted
    this.#peer = peer
    this.#reader.bytesMax = this.#context.limits.messageBytesMax
    if (refusal === undefined) this.#context.opened(this)
    else if (refusal === 'TRANSPORT_DUPLICATE' && this.role === 'dialled') this.retire({ code: refusal, detail: '' })
    else this.close({ code: refusal, detail: 'the peer was authenticated but not admitted' })
  }

  #message(body: Uint8Array): void {
    this.#messageAtMs = this.#receivedAtMs
    this.#context.message(this, body)
  }

  #takeBye(body: Uint8Array): void {
    const { code, node } = decodeBye(body)
    this.#isListening = false
    this.#endSoon()
    const advice = code === 'TRANSPORT_VERSION' ? ': upgrade Joinery on whichever node has the older release' : ''
    this.#finish({ detail: `reported by the peer${advice}`, saidBy: node, ...(code !== '' && { code }) })
  }

  #finish(end: ConnectionEnd): void {
    if (this.#closed) return
    this.#closed = true
    this.#intake.stop()
    this.#context.closed(this, end)
  }
}
