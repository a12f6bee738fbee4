import type { Packer } from '../wire/compression.ts'
import type { Listed } from '../wire/frames.ts'
import type { Scheduler } from '../wire/link.ts'

/** The identity, credentials and timing of a client's sync session. */
export interface SyncSessionOptions {
  /** The tenant whose documents the client accesses. Tenants share no documents. */
  readonly tenant: string
  /** The name of the client's device. */
  readonly node: string
  /** An API key or token, or a function that returns one for each new connection. */
  readonly credential?: string | (() => string)
  /** The name and version of the client software, for the server's log. */
  readonly agent: string
  /** Supplies the clock and timers. */
  readonly scheduler: Scheduler
  /** Returns a number in [0, 1), used as jitter so that clients do not all reconnect at once. */
  readonly random: () => number
  /** Enables payload compression. */
  readonly packer?: Packer
  /** The range of the exponential backoff between attempts. Default: 250 ms to 30 seconds. */
  readonly retry?: { readonly minMs: number; readonly maxMs: number }
  /** Called when the connection is established, lost or refused. */
  readonly onStatus?: () => void
  /**
   * Restricts the session to one subject. A `welcome` for any other subject is treated as a rejected credential. If
   * this option is a function, it is called with the subject in `welcome`, before any subscription starts. If it
   * returns a promise, which must not reject, the session awaits the promise and calls the function again.
   */
  readonly subject?: string | ((named: string) => string | Promise<void> | undefined) | undefined
  /** Called with the documents that the client may open, after it has sent `list`. */
  readonly onListed?: (listed: Listed) => void
  /** Called before a parked connection repeats its handshake, to refresh the credential. Rejecting disconnects. */
  readonly onWake?: () => Promise<void>
  /** Called with the error caused by an invalid frame, before the connection is closed. */
  readonly onFault?: (error: unknown) => void
}
