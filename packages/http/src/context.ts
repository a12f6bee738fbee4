/** Types that the HTTP layer shares: the state of a request, and the load of the host. */
import type { IncomingMessage } from 'node:http'

export interface RequestState {
  readonly requestId: string
  /** Ids and names for the log, once known. */
  about: Readonly<Record<string, string | undefined>>
  /** The error code, if the request failed. */
  code?: string
}

export interface HttpEnv {
  Variables: { state: RequestState }
  Bindings: {
    incoming?: IncomingMessage
    /** Address of the caller, if there is no `incoming`. */
    remoteAddress?: string | undefined
  }
}

/** The requests in progress, and whether the host is stopping. */
export interface Load {
  readonly active: number
  readonly draining: boolean
  drain(): void
  /** Aborted when the host is stopping: long polls return, and streams end. */
  readonly leaving: AbortSignal
  /** Open streams and long polls. */
  readonly streams: number
  /** Counts a request of a tenant. Throws `OVERLOADED`, `RATE_LIMITED`. */
  enter(tenant: string): Visit
  /** Resolves when no request is in progress. */
  idle(): Promise<void>
}

/** A request in progress, counted against its tenant's limits. */
export interface Visit {
  /** Ends the request. A stream that belongs to it may continue. */
  leave(): void
  /** Counts a stream until the returned function is called. Throws `OVERLOADED`, `RATE_LIMITED`. */
  stay(): () => void
  /** Runs a long poll, which counts as a stream instead of a request. Throws `OVERLOADED`, `RATE_LIMITED`. */
  aside<A>(task: () => Promise<A>): Promise<A>
  /** Runs a task that counts neither as a request nor as a stream, because it has a limit of its own. */
  apart<A>(task: () => Promise<A>): Promise<A>
}

/** Checks API keys. */
export interface KeyCheck {
  /** Returns true once any key exists. From then on, every API request needs a key. */
  required(): boolean
  isValid(key: string | undefined): boolean
}
