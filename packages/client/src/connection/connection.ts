/** One connection of a client: asks for the key, connects, and connects again with another key when the server no longer accepts it. */
import { encodeUtf8 } from '@joinery/core'
import type { Host } from '@joinery/http-client/common'
import { ClientError } from '@joinery/http-client/common'
import { credentialBytesMax, protocolVersions, type Scheduler, type SyncSession, textBytesMax } from '@joinery/sync'
import { connectWebSocket, type WebSocketConnection } from '@joinery/transport/websocket'
import type { AskKey } from '../client-types.ts'
import type { LiveLimits } from '../limits.ts'
import { connectWaitMs } from '../local/retry.ts'
import type { OpenSharedSocket, Tabs } from '../storage-provider.ts'
import type { Renewal } from './renewal.ts'

export interface ConnectionOptions {
  readonly url: string
  readonly session: SyncSession
  readonly scheduler: Scheduler
  readonly openSocket: OpenSharedSocket | undefined
  readonly tabs: Tabs | undefined
  readonly auth: string | AskKey | undefined
  readonly host: Host
  readonly limits: LiveLimits
  /** The key that the next greeting sends. */
  readonly key: () => string
  readonly onKey: (key: string) => void
  readonly onChange: () => void
}

export class Connection {
  readonly #options: ConnectionOptions
  #socket: WebSocketConnection | undefined
  /** Takes the place of the socket while `auth` gives no key. */
  #guest: WebSocketConnection | undefined
  #cancelRetry: (() => void) | undefined
  #failed = false
  #attempts = 0
  #asking = false
  #closed = false
  /** Why the present connection fails, where the platform said so. */
  #cause: unknown
  #renewal: Renewal | undefined
  /** Whom the server has named since `auth` was last asked. A connection that tabs share may be somebody else's. */
  readonly #named = new Set<string | undefined>()
  #refusedKey: string | undefined
  /** Why this client has no connection of its own. */
  error: ClientError | undefined

  constructor(options: ConnectionOptions) {
    this.#options = options
    void this.#connect()
  }

  get state(): 'connecting' | 'online' | 'offline' {
    if (this.#options.session.online) return 'online'
    return this.#failed ? 'offline' : 'connecting'
  }

  /** The session was connected or disconnected. */
  changed(): void {
    // A guest keeps its error, and `auth` is asked again as before.
    if (!this.#guest) this.#react()
    this.#options.onChange()
  }

  #react(): void {
    const { session, auth, key } = this.#options
    if (session.online) {
      this.#attempts = 0
      this.error = undefined
      this.#refusedKey = undefined
      this.#named.add(session.welcome?.subject)
      if (typeof auth === 'function') void this.#renew(auth)
    } else {
      this.#failed = true
      this.#renewal?.stop()
      const failure = this.#failure()
      // Of tabs that share an attempt, only one gets the refusal.
      if (session.goodbye || key() !== this.#refusedKey) this.error = failure
      const isRefused = this.error?.code === 'CLIENT_UNAUTHENTICATED'
      this.#refusedKey = isRefused ? key() : undefined
      if ((isRefused || this.#named.size > 1) && typeof auth === 'function') this.#askLater()
    }
  }

  /** Replaces the token before it ends. Where that code cannot be loaded, the next connection gets the next token. */
  async #renew(auth: AskKey): Promise<void> {
    const { session, key } = this.#options
    if ((session.welcome?.version ?? 0) < protocolVersions.shortening) return
    const code = await import('./renewal.ts').catch(() => {
      // Without renewal the session ends with its token, and the next connection gets a new one.
      return undefined
    })
    if (code === undefined || this.#closed || !session.online) return
    this.#renewal ??= new code.Renewal({
      ...this.#options,
      auth,
      waitMs: (attempts) => connectWaitMs(this.#options, attempts),
      onToken: (next) => this.#replace(next),
    })
    this.#renewal.begin(key())
  }

  /** Sends a renewed token. One that is too long for this session needs another connection, which may report why. */
  #replace(credential: string): void {
    const { session, onKey } = this.#options
    if (bytesOf(credential) > session.credentialBytesMax) this.again()
    else {
      onKey(credential)
      session.send({ kind: 'auth', credential })
    }
  }

  /** Why there is no connection. */
  #failure(): ClientError {
    const { session, url, key } = this.#options
    const { code, message } = session.goodbye ?? {}
    const cause = this.#cause
    this.#cause = undefined
    const bytes = bytesOf(key())
    if (code === 'unsupported_version' && bytes > textBytesMax) {
      const limit = bytes > credentialBytesMax ? credentialBytesMax : textBytesMax
      const advice = `update it, or use tokens of at most ${limit} bytes`
      return new ClientError('CLIENT_UNAUTHENTICATED', `the server is too old for a token of ${bytes} bytes: ${advice}`)
    }
    return new ClientError(
      code === 'unauthenticated'
        ? 'CLIENT_UNAUTHENTICATED'
        : code === 'permission_denied'
          ? 'CLIENT_REFUSED'
          : 'CLIENT_OFFLINE',
      message ?? `no sync server answers at ${url}${reasonOf(cause)}`,
      { cause },
    )
  }

  /** The connection fails for this reason. */
  failed(cause: unknown): void {
    this.#cause = cause
  }

  /** Tries now instead of waiting, and checks whether an open connection still works. */
  now(): void {
    if (this.#closed) return
    // An attempt in progress may have asked for its key too early. If it is refused, the next one follows at once.
    this.#attempts = 0
    if (this.#guest) this.joinAsGuest()
    const { session } = this.#options
    const isFinal = session.goodbye && session.retryInMs === undefined
    if (!this.#socket || this.#cancelRetry || isFinal) this.again()
    else this.#socket.retryNow()
  }

  /** Uses the connection of another tab while there is no key, since other tabs may wait for documents that this one leads. */
  joinAsGuest(): void {
    const { tabs, session } = this.#options
    if (tabs && !this.#socket && !this.#closed && !session.online) this.#guest = this.#open(true)
  }

  #open(isGuest?: true): WebSocketConnection {
    const { openSocket } = this.#options
    this.#guest?.close()
    this.#guest = undefined
    return connectWebSocket({
      ...this.#options,
      onError: (cause) => this.failed(cause),
      ...(openSocket && { open: (url) => openSocket(url, isGuest) }),
    })
  }

  close(): void {
    this.#closed = true
    this.#renewal?.stop()
    this.#cancelRetry?.()
    this.#socket?.close()
    this.#guest?.close()
  }

  /** Ends the present connection, and makes another. */
  again(): void {
    this.#cancelRetry?.()
    this.#cancelRetry = undefined
    this.#socket?.close()
    this.#socket = undefined
    void this.#connect()
  }

  /** Waits between attempts with a server that accepts no key. */
  #askLater(): void {
    const waitMs = this.#attempts === 0 ? 0 : connectWaitMs(this.#options, this.#attempts)
    this.#attempts += 1
    this.#cancelRetry?.()
    this.#cancelRetry = this.#options.host.setTimer(waitMs, () => this.again())
  }

  async #connect(): Promise<void> {
    const { auth, session, onKey } = this.#options
    if (this.#asking || this.#closed) return
    this.#asking = true
    try {
      const key = typeof auth === 'function' ? await auth() : (auth ?? '')
      // The libraries of some sign-in services return null while nobody is signed in.
      if (key === null || key === undefined) throw new TypeError('`auth` did not return a string')
      const limit = session.credentialBytesMax
      if (bytesOf(key) > limit) throw new RangeError(`it has ${bytesOf(key)} bytes, and the limit is ${limit}`)
      onKey(key)
      this.#named.clear()
      if (!this.#closed) this.#socket = this.#open()
    } catch (cause) {
      this.#failed = true
      this.error = new ClientError('CLIENT_UNAUTHENTICATED', `no usable key or token${reasonOf(cause)}`, { cause })
      this.#askLater()
      this.joinAsGuest()
      this.#options.onChange()
    } finally {
      this.#asking = false
    }
  }
}

function reasonOf(cause: unknown): string {
  return cause instanceof Error && cause.message !== '' ? `: ${cause.message}` : ''
}

function bytesOf(key: string): number {
  return encodeUtf8(key).length
}
