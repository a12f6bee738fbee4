/** The connection and timer interfaces that a session depends on. */

/** A connection over any transport. Frames arrive complete and in order, or the connection closes. */
export interface Link {
  /** Queues one frame for sending, without waiting. */
  send(frame: Uint8Array): void
  /** Bytes passed to `send` that are still buffered. */
  readonly waitingBytes: number
  /** Closes the connection after flushing buffered data. */
  close(code: LinkClose): void
  /** Closes the connection immediately, without flushing. Used when the other end is unresponsive. */
  drop(): void
}

/** WebSocket close codes (RFC 6455, section 7.4). */
export type LinkClose = 1000 | 1001 | 1002 | 1008 | 1009 | 1011 | 1013

/** The clock and timers, which tests and simulations can replace. */
export interface Scheduler {
  /** Milliseconds since 1970. */
  nowMs(): number
  /** Runs a task once after `ms`. Returns a function that cancels it. */
  after(ms: number, task: () => void): () => void
  /** Runs a task at the end of the event loop turn, after input that has already arrived. */
  soon(task: () => void): void
}
