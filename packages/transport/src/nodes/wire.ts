/** The byte-stream layer underneath connections between nodes. */
import type { Duplex } from 'node:stream'

export interface Wire {
  /** The supported address schemes, such as `tcp:`. */
  readonly schemes: readonly string[]
  /**
   * Starts listening, if configured to. Resolves to the address, or `''` if none. Throws `TRANSPORT_UNAVAILABLE`.
   * @param onError called when a connection cannot be accepted, for instance for lack of file descriptors.
   */
  listen(accept: (stream: Duplex, remote: string) => void, onError?: (error: Error) => void): Promise<string>
  /** Throws `TRANSPORT_ADDRESS` if the address is invalid. */
  check(address: string): void
  /** Starts connecting to an address that passed `check`. Writes are buffered until connected. */
  dial(address: string): Duplex
  /** Stops accepting connections and releases the wire's resources. */
  close(): Promise<void>
}
