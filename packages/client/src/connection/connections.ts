/** The connections of a client. One carries a limited number of documents; further ones are opened when it is full. */
import type { Host } from '@joinery/http-client/common'
import { type Listed, type Scheduler, SyncSession } from '@joinery/sync'
import type { WebSocketLike } from '@joinery/transport/websocket'
import type { ClientOptions } from '../client-types.ts'
import type { Session } from '../context.ts'
import type { LiveLimits } from '../limits.ts'
import type { Tabs } from '../storage-provider.ts'
import { Connection } from './connection.ts'
import { Credentials } from './credentials.ts'

export interface ConnectionsOptions extends Pick<ClientOptions, 'url' | 'tenant' | 'nodeId' | 'auth' | 'compression'> {
  readonly host: Host
  readonly limits: LiveLimits
  /** The platform's by default. */
  readonly openSocket: ((url: string, connection: number, isGuest?: boolean) => WebSocketLike) | undefined
  readonly tabs: Tabs | undefined
  /** The only person whom the client is for, if it has one. */
  readonly subject: string | undefined
  /** The server sent its time, microseconds since 1970. */
  readonly onTime: (micros: number) => void
  /**
   * The server said who a client without a `subject` is. Nothing was sent in that name yet.
   * If it returns a promise, the session waits for that, and it is called again.
   */
  readonly onSubject: (subject: string) => Promise<void> | undefined
  readonly onChange: () => void
  /** The server says which documents the client may open. */
  readonly onListed: (listed: Listed) => void
}

interface Line {
  readonly session: SyncSession
  readonly connection: Connection
}

export class Connections {
  readonly #options: ConnectionsOptions
  readonly #lines: Line[] = []
  readonly #tellOnline: (() => void) | undefined
  #attempted: (() => void) | undefined
  readonly first: Line
  readonly credentials: Credentials
  /** The option, with a function that is repeated if it does not settle. */
  readonly auth: ClientOptions['auth']
  /** Resolves when the first attempt to connect has succeeded or failed, or the client is closed. */
  readonly firstAttempt: Promise<void> = new Promise((resolve) => {
    this.#attempted = resolve
  })
  /** The key that was used last. */
  key = ''
  /** Whom the client is for: its `user`, or else whom the server named last for the first connection. */
  subject: string | undefined

  constructor(options: ConnectionsOptions) {
    const onChange = (): void => {
      if (this.first?.connection.state !== 'connecting' || this.credentials.error) this.#attempted?.()
      options.onChange()
    }
    this.#options = { ...options, onChange }
    const { auth } = options
    this.subject = options.subject
    this.credentials = new Credentials(this.#options, () => {
      for (const { connection } of this.#lines) connection.joinAsGuest()
    })
    this.auth = typeof auth === 'function' ? () => this.credentials.ask(auth) : auth
    this.first = this.#open()
    // This tab may lead documents that the other one waits for.
    this.#tellOnline = options.tabs?.onOnline?.(() => {
      for (const { session, connection } of this.#lines) if (!session.online) connection.now()
    })
  }

  /** The session to use where this one is full; undefined when there are as many connections as allowed. */
  after(full: Session): SyncSession | undefined {
    const next = this.#lines.findIndex(({ session }) => session === full) + 1
    if (next === this.#options.limits.connectionsMax) return undefined
    return (this.#lines[next] ?? this.#open()).session
  }

  now(): void {
    this.credentials.again?.()
    for (const { connection } of this.#lines) connection.now()
  }

  close(): void {
    this.#attempted?.()
    this.credentials.stop()
    for (const { connection } of this.#lines) connection.close()
  }

  /** Only the first connection can change the person. The others follow it, so that all are of one person. */
  #subjectFor(line: number, named: string): string | Promise<void> | undefined {
    if (line === 0 && this.#options.subject === undefined && named !== this.subject) {
      const later = this.#options.onSubject(named)
      if (later !== undefined) return later
      this.subject = named
      for (const { connection } of this.#lines.slice(1)) connection.again()
    }
    return this.subject
  }

  #open(): Line {
    const options = this.#options
    const { compression, host, limits, openSocket } = options
    const scheduler = schedulerOf(host)
    const number = this.#lines.length
    const session: SyncSession = new SyncSession({
      ...options,
      node: options.nodeId,
      subject: (named) => this.#subjectFor(number, named),
      credential: () => this.key,
      agent: 'joinery-client/0.1.0',
      scheduler,
      random: () => host.random(),
      ...(compression && { packer: compression }),
      retry: { minMs: limits.connectRetryMsMin, maxMs: limits.connectRetryMsMax },
      onStatus: () => {
        if (session.welcome) {
          options.onTime(session.welcome.serverMicros)
          this.#tellOnline?.()
        }
        connection.changed()
      },
      onFault: (error) => connection.failed(error),
    })
    const connection: Connection = new Connection({
      ...options,
      url: `${options.url.replace(/\/+$/, '').replace(/^http/, 'ws')}/v1/sync`,
      session,
      scheduler,
      openSocket: openSocket && ((at, isGuest) => openSocket(at, number, isGuest)),
      auth: this.auth,
      key: () => this.key,
      onKey: (key) => {
        this.key = key
      },
    })
    const line = { session, connection }
    this.#lines.push(line)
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
