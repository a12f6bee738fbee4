/** A client's connection pool. Each connection carries a limited number of documents; more are opened as needed. */
import type { Host } from '@joinery/http-client/common'
import { type Listed, type Scheduler, SyncSession } from '@joinery/sync'
import type { OpenWebSocket } from '@joinery/transport/websocket'
import type { LiveLimits } from '../common/limits.ts'
import type { TabChannel, Tabs } from '../local/storage-provider.ts'
import type { ClientOptions, ResolvedOptions } from './client-options.ts'
import { Connection, type ConnectionHooks } from './connection.ts'
import { Credentials } from './credentials.ts'
import { claimsOf } from './token-claims.ts'
import { tokenOf, type Who } from './users.ts'

/** The part of a sync session that documents and features use. */
export type Session = Pick<SyncSession, 'online' | 'welcome' | 'storeId' | 'add' | 'unfollow' | 'retry' | 'send'> &
  Partial<Pick<SyncSession, 'isParked' | 'goodbye'>>

/** Who the client is to the server, on its connections and in requests. */
export interface Identity {
  /** The `auth` option. If it is a function, it is wrapped to retry calls that time out. */
  readonly auth: ClientOptions['auth']
  /** The most recently used API key or token. */
  key: string
  /** The client's `user` option, or else the user that the server last reported on the first connection. */
  readonly subject: string | undefined
}

export interface ConnectionsOptions extends Pick<ResolvedOptions, 'url' | 'tenant' | 'auth' | 'compression'> {
  readonly nodeId: () => string
  /** Resolves when `nodeId` is final. Undefined if it is from the start. */
  readonly named: Promise<unknown> | undefined
  readonly features: Iterable<ConnectionHooks>
  readonly host: Host
  readonly limits: LiveLimits
  /** Opens the socket for a connection. Defaults to the platform's WebSocket. */
  readonly openSocket: OpenWebSocket | undefined
  readonly tabs: Tabs | undefined
  /** The user that the client is restricted to, if any. */
  readonly subject: string | undefined
  /** Called with the server's time, in microseconds since 1970. */
  readonly onTime: (micros: number) => void
  /**
   * Called when the server identifies the user of a client without a fixed `subject`, before anything is sent as that
   * user. If it returns a promise, the session awaits the promise and then calls `onSubject` again.
   */
  readonly onSubject: (subject: string, credential: string) => Promise<void> | undefined
  /** Called before such a client connects with a credential. Returns the user if it belongs to another one. */
  readonly onCredential: (credential: string) => Who | undefined
  readonly onChange: () => void
  /** Called when the server lists the documents that the client may open. */
  readonly onListed: (listed: Listed) => void
}

interface Line {
  readonly session: SyncSession
  readonly connection: Connection
}

export class Connections implements Identity {
  readonly #options: ConnectionsOptions
  readonly lines: Line[] = []
  /** Tells the other tabs that the server is reachable, and who has signed in if that has changed. */
  readonly #tabs: TabChannel<string | undefined> | undefined
  /** The user of whom the other tabs were last told. */
  #announced: string | undefined
  #attempted: (() => void) | undefined
  readonly #unreachable = Promise.withResolvers<void>()
  /** Resolves when the server or the sign-in service has proved unreachable, or the client is closed. */
  readonly unreachable: Promise<void> = this.#unreachable.promise
  declare readonly first: Line
  declare readonly credentials: Credentials
  declare readonly auth: ClientOptions['auth']
  /** Resolves when the first attempt to connect has succeeded or failed, or the client is closed. */
  readonly firstAttempt: Promise<void> = new Promise((resolve) => {
    this.#attempted = resolve
  })
  key = ''
  declare subject: string | undefined

  constructor(options: ConnectionsOptions) {
    const onChange = (): void => {
      if (this.first?.connection.state !== 'connecting' || this.credentials.error) this.#attempted?.()
      if (this.first?.connection.isUnreachable) this.#unreachable.resolve()
      options.onChange()
    }
    this.#options = { ...options, onChange }
    const { auth } = options
    this.subject = options.subject
    this.credentials = new Credentials(this.#options)
    this.auth = typeof auth === 'function' ? () => this.credentials.ask(auth) : auth
    this.first = this.#open()
    this.#tabs = options.tabs?.channel?.<string | undefined>(`online/${options.tenant}`, (signedIn) => {
      // Ask for a credential again if another user has signed in through that tab.
      if (typeof signedIn === 'string' && signedIn !== (this.subject ?? signedIn) && !options.subject)
        this.first.connection.again()
      else for (const { connection } of this.lines) if (connection.state === 'offline') connection.now()
    })
  }

  /** Returns the session after `full`, opening it if necessary, or undefined at the connection limit. */
  after(full: Session): SyncSession | undefined {
    const next = this.lines.findIndex(({ session }) => session === full) + 1
    if (next === this.#options.limits.connectionsMax) return undefined
    return (this.lines[next] ?? this.#open()).session
  }

  now(): void {
    this.credentials.again?.()
    for (const { connection } of this.lines) connection.now()
    void this.#followSignIn()
  }

  /** Reconnects if `auth` names somebody else than the key in use, which the server may still accept. */
  async #followSignIn(): Promise<void> {
    const { auth, key } = this
    if (typeof auth !== 'function' || this.#options.subject !== undefined) return
    const holderOf = (credential: string): string => tokenOf(claimsOf(credential)) ?? credential
    try {
      const latest = (await auth()) ?? ''
      if (key === this.key && holderOf(latest) !== holderOf(key)) this.first.connection.again()
    } catch {
      // The key in use stays valid. Once the server refuses it, the connection reports a failing `auth`.
    }
  }

  close(): void {
    this.#attempted?.()
    this.#unreachable.resolve()
    this.credentials.stop()
    for (const { connection } of this.lines) connection.close()
  }

  /** Only the first connection can switch users. The others then reconnect, so that all have the same user. */
  #subjectFor(line: number, named: string, credential: string): string | Promise<void> | undefined {
    if (line === 0 && this.#options.subject === undefined) {
      const later = this.#options.onSubject(named, credential)
      if (later !== undefined) return later
      if (named !== this.#announced) this.#tabs?.post(named)
      this.#announced = named
      if (named !== this.subject) this.#switchTo(named)
    }
    return this.subject
  }

  /** A token can switch users before the server is reached. One that the server has yet to name matches no person. */
  #present(credential: string): void {
    const who = this.#options.subject === undefined ? this.#options.onCredential(credential) : undefined
    if (who && this.subject !== undefined) this.#switchTo(who.person ?? who.token)
  }

  #switchTo(subject: string | undefined): void {
    this.subject = subject
    for (const { connection } of this.lines.slice(1)) connection.again()
  }

  #open(): Line {
    const options = this.#options
    const { compression, host, limits } = options
    const scheduler = schedulerOf(host)
    const number = this.lines.length
    let sent = ''
    const session: SyncSession = new SyncSession({
      ...options,
      get node() {
        return options.nodeId()
      },
      subject: (named) => this.#subjectFor(number, named, sent),
      credential: () => {
        sent = this.key
        return sent
      },
      agent: 'joinery-client/0.4.0',
      scheduler,
      random: () => host.random(),
      ...(compression && { packer: compression }),
      retry: { minMs: limits.connectRetryMsMin, maxMs: limits.connectRetryMsMax },
      onStatus: () => {
        if (session.welcome) {
          options.onTime(session.welcome.serverMicros)
          this.#tabs?.post(undefined)
        }
        connection.changed()
      },
      onWake: () => connection.refreshKey(),
      onFault: (error) => connection.failed(error),
    })
    const connection: Connection = new Connection({
      ...options,
      url: `${options.url.replace(/\/+$/, '').replace(/^http/, 'ws')}/v1/sync`,
      session,
      scheduler,
      ...(options.openSocket && { open: options.openSocket }),
      auth: this.auth,
      key: () => this.key,
      onKey: (key) => {
        this.key = key
        if (number === 0 && !session.online) this.#present(key)
      },
    })
    const line = { session, connection }
    this.lines.push(line)
    return line
  }
}

function schedulerOf(host: Host): Scheduler {
  return {
    nowMs: () => host.nowMs(),
    after: (ms, task) => host.setTimer(ms, task),
    soon: (task) => void Promise.resolve().then(task),
  }
}
