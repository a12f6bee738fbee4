import { defaultQueueLimits, type QueueLimits } from '../common/limits.ts'

/** Limits specific to the PostgreSQL store: connection counts and timeouts. */
const ownPostgresLimits = {
  /** Interval between the starts of transactions under load. Default 0: one starts when the previous has ended. */
  gatherMsMax: 0,
  /** Size of the read pool. Default 4, as reads are short. Writing and LISTEN each use one more connection. */
  readConnectionsMax: 4,
  /** Maximum number of processes sharing the store. Default 64, well above the practical limit for one database. */
  seatsMax: 64,
  /** Connection timeout. Default 5 s; anything longer indicates a network or server problem. */
  connectWaitMsMax: 5_000,
  /** Query timeout. Default 30 s: longer than any query needs, but faster than TCP detects a dead connection. */
  answerWaitMsMax: 30_000,
  /**
   * How long a commit waits for another server's commit in the same tenant before failing with `STORE_BUSY`. A server
   * that stalls mid-transaction is disconnected after the same time, so that it cannot block others. Default 10 s.
   */
  lockWaitMsMax: 10_000,
  /** Number of connections for document locks. Default 2. If none is available, a write proceeds without its lock. */
  turnConnectionsMax: 2,
  /** How long to wait for a document lock before assuming its holder is stuck. Default 5 s, ample even under load. */
  turnWaitMsMax: 5_000,
  /** How long to skip document locks after failing to acquire one. Default 10 s. */
  turnRestMs: 10_000,
  /** Delay between reconnection attempts. Default 200 ms, to reconnect quickly without slowing a restart. */
  reconnectWaitMs: 200,
  /**
   * Interval between health checks of the LISTEN connection. Default 10 s. This plus `answerWaitMsMax` is how long a
   * silent network failure can delay notifications before watchers get a `gap`.
   */
  listenCheckMs: 10_000,
  /**
   * Maximum number of attempts to determine whether an unconfirmed commit was stored, before failing with
   * `STORE_UNKNOWN`. Default 100, which takes 20 s and allows for a restart.
   */
  outcomeAttemptsMax: 100,
  /**
   * Maximum notification size, which PostgreSQL limits to under 8 000 bytes. A batch's commits are packed into as few
   * notifications as possible. A commit whose key is too long is reported as a `gap`.
   */
  newsBytesMax: 7_900,
} as const

/** The limits of a PostgreSQL store and its write queue. */
export type PostgresLimits = QueueLimits & { readonly [Name in keyof typeof ownPostgresLimits]: number }

export const defaultPostgresLimits: PostgresLimits = { ...defaultQueueLimits, ...ownPostgresLimits }
