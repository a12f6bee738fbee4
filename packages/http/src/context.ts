/** Types shared across the HTTP layer: per-request state and server load. */
import type { IncomingMessage } from 'node:http'

export interface RequestState {
  readonly requestId: string
  /** Fields to add to the request's log line, such as ids. Filled in as they become known. */
  about: Readonly<Record<string, string | undefined>>
  /** The error code, if the request failed. */
  code?: string
}

export interface HttpEnv {
  Variables: { state: RequestState }
  Bindings: {
    incoming?: IncomingMessage
    /** The client's IP address. Used when Node's request object (`incoming`) is not available. */
    remoteAddress?: string | undefined
    /** Returns a header with one character per byte, on a platform that decodes headers differently. */
    rawHeader?: (name: string) => string | undefined
  }
}

/** The requests in progress, and whether the server is stopping. */
export interface Load {
  /** The number of requests in progress. */
  readonly active: number
  /** Whether `drain` has been called. */
  readonly draining: boolean
  /** Marks the server as stopping, and aborts `leaving`. */
  drain(): void
  /** Aborted when the server is stopping: long polls return, and streams end. */
  readonly leaving: AbortSignal
  /** The number of open streams and long polls. */
  readonly streams: number
  /** Counts a request against the server's and the tenant's limits. Throws `OVERLOADED` or `RATE_LIMITED`. */
  enter(tenant: string): Visit
  /** Resolves when no request is in progress. */
  idle(): Promise<void>
}

/** A request in progress, counted against its tenant's limits. */
export interface Visit {
  /** Marks the request as finished. Its response stream, if any, may stay open. */
  leave(): void
  /** Counts a stream as open until the returned function is called. Throws `OVERLOADED` or `RATE_LIMITED`. */
  stay(): () => void
  /** Runs a long poll, which counts as a stream instead of a request. Throws `OVERLOADED`, `RATE_LIMITED`. */
  aside<A>(task: () => Promise<A>): Promise<A>
  /** Runs a task that counts neither as a request nor as a stream, because it has a limit of its own. */
  apart<A>(task: () => Promise<A>): Promise<A>
}

/** Checks API keys. */
export interface KeyCheck {
  /** Whether API requests need a key. True as soon as any key exists. */
  required(): boolean
  /** Returns whether a presented key grants access. */
  isValid(key: string | undefined): boolean
  /** Returns whether a key that `isValid` rejects may nevertheless read data and metrics. */
  mayRead?(key: string | undefined): boolean
}
