/** One client connection. Obtains a key, connects, and reconnects with a new key if the server rejects it. */

import { encodeUtf8 } from '@joinery/core'
import { explain } from '@joinery/core/internal'
import type { Host } from '@joinery/http-client/common'
import { ClientError } from '@joinery/http-client/common'
import { credentialBytesMax, type Scheduler, type SyncSession } from '@joinery/sync'
import { connectWebSocket, type OpenWebSocket, type WebSocketConnection } from '@joinery/transport/websocket'
import { hookOf } from '../common/features.ts'
import type { LiveLimits } from '../common/limits.ts'
import { connectWaitMs } from '../local/retry.ts'
import type { AskKey } from './client-options.ts'

export interface ConnectionHooks {
  /** Keeps the client from connecting and from sending requests, with this error. */
  readonly offline?: ClientError
  /** Called when a session has begun. The result is called when it ends. */
  onSession?(options: ConnectionOptions, reconnect: () => void): (() => void) | undefined
}

export interface ConnectionOptions {
  readonly features: Iterable<ConnectionHooks>
  readonly url: string
  /** Resolves when the device's id is final. */
  readonly named: Promise<unknown> | undefined
  readonly session: SyncSession
  readonly scheduler: Scheduler
  readonly open?: OpenWebSocket
  readonly auth: string | AskKey | undefined
  readonly host: Host
  readonly limits: LiveLimits
  /** Returns the key to send in the next handshake. */
  readonly key: () => string
  readonly onKey: (key: string) => void
  readonly onChange: () => void
}

export class Connection {
  readonly #options: ConnectionOptions
  #socket: WebSocketConnection | undefined
  #cancelRetry: (() => void) | undefined
  #failed = false
  #attempts = 0
  #asking = false
  #closed = false
  /** The cause of the current connection failure, if the platform reported one. */
  #cause: unknown
  #endSession: (() => void) | undefined
  #refusedKey: string | undefined
  /** Whether the latest call of `auth` has returned no key. */
  #isSignedOut = false
  /** Why this client has no connection. */
  error: ClientError | undefined

  constructor(options: ConnectionOptions) {
    this.#options = options
    void this.#connect()
  }

  get state(): 'connecting' | 'online' | 'offline' {
    if (this.#options.session.online) return 'online'
    return this.#failed || this.#closed ? 'offline' : 'connecting'
  }

  /** Whether an attempt has failed, but neither `auth` nor the server has said that nobody is signed in. */
  get isUnreachable(): boolean {
    return this.state === 'offline' && !this.#isSignedOut && this.#refusedKey === undefined
  }

  /** Called when the session connects or disconnects. */
  changed(): void {
    const { session, auth, key, features } = this.#options
    this.#endSession?.()
    if (session.online) {
      this.#attempts = 0
      this.error = undefined
      this.#refusedKey = undefined
      this.#endSession = hookOf(features, 'onSession')?.(this.#options, () => this.again())
    } else {
      this.#failed = true
      const failure = this.#failure()
      // Keep an earlier rejection of this key if the attempt has ended without an answer.
      if (session.goodbye || key() !== this.#refusedKey) this.error = failure
      const isRefused = this.error?.code === 'CLIENT_UNAUTHENTICATED'
      this.#refusedKey = isRefused ? key() : undefined
      if (isRefused && typeof auth === 'function') this.#askLater()
    }
    this.#options.onChange()
  }

  /** Returns an error that explains why the connection failed. */
  #failure(): ClientError {
    const { session, url } = this.#options
    const { code, message } = session.goodbye ?? {}
    const cause = this.#cause
    this.#cause = undefined
    return new ClientError(
      code === 'unauthenticated'
        ? 'CLIENT_UNAUTHENTICATED'
        : code === 'permission_denied' || code === 'unsupported_version'
          ? 'CLIENT_REFUSED'
          : 'CLIENT_OFFLINE',
      message ?? `no sync server responds at ${url}${reasonOf(cause)}`,
      { cause },
    )
  }

  /** Records the cause of a connection failure. */
  failed(cause: unknown): void {
    this.#cause = cause
  }

  /** Reconnects without waiting for the backoff, or probes the connection if it is open. */
  now(): void {
    if (this.#closed) return
    // Reset the backoff: an attempt in progress may use a stale key, and should then be retried immediately.
    this.#attempts = 0
    const { session } = this.#options
    const isFinal = session.goodbye && session.retryInMs === undefined
    if (!this.#socket || this.#cancelRetry || isFinal) this.again()
    else this.#socket.retryNow()
  }

  close(): void {
    this.#closed = true
    this.#endSession?.()
    this.#cancelRetry?.()
    this.#socket?.close()
  }

  /** Closes the current connection and opens a new one. */
  again(): void {
    this.#cancelRetry?.()
    this.#cancelRetry = undefined
    this.#socket?.close()
    this.#socket = undefined
    void this.#connect()
  }

  /** Schedules a reconnect with a fresh key, backing off after repeated failures. */
  #askLater(): void {
    const waitMs = this.#attempts && connectWaitMs(this.#options, this.#attempts)
    this.#attempts += 1
    this.#cancelRetry?.()
    this.#cancelRetry = this.#options.host.setTimer(waitMs, () => this.again())
  }

  /** Obtains the key with which a parked connection resumes. */
  async refreshKey(): Promise<void> {
    const { auth } = this.#options
    if (typeof auth === 'function') this.#setKey(await auth())
  }

  #setKey(key: string): void {
    this.#isSignedOut = !key && typeof this.#options.auth === 'function'
    // Some authentication libraries return null while nobody is signed in.
    if (key === null || key === undefined) throw new TypeError('`auth` did not return a string')
    const bytes = bytesOf(key)
    if (bytes > credentialBytesMax)
      throw new RangeError(explain(`expected at most ${credentialBytesMax} bytes, got ${bytes}`) ?? 'too long')
    this.#options.onKey(key)
  }

  async #connect(): Promise<void> {
    const { auth, features, named } = this.#options
    if (this.#asking || this.#closed) return
    this.#asking = true
    // If `auth` fails, the network is probably down. That says nothing about who is signed in.
    let code: 'CLIENT_OFFLINE' | 'CLIENT_UNAUTHENTICATED' = 'CLIENT_OFFLINE'
    try {
      const key = typeof auth === 'function' ? await auth() : (auth ?? '')
      code = 'CLIENT_UNAUTHENTICATED'
      this.#setKey(key)
      if (named) await named
      if (hookOf(features, 'offline')) queueMicrotask(() => this.changed())
      else if (!this.#closed)
        this.#socket = connectWebSocket({ ...this.#options, onError: (cause) => this.failed(cause) })
    } catch (cause) {
      this.#failed = true
      this.error = new ClientError(code, `no usable key or token${reasonOf(cause)}`, { cause })
      this.#askLater()
      this.#options.onChange()
    } finally {
      this.#asking = false
    }
  }
}

function reasonOf(cause: unknown): string {
  return cause instanceof Error && cause.message ? `: ${cause.message}` : ''
}

function bytesOf(key: string): number {
  return encodeUtf8(key).length
}
