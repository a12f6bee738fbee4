/** The public interface of direct connections between pages. */
import type { WebRtcLimits } from './limits.ts'

/** Options of `connectPages`. */
export interface PageConnectionsOptions {
  /** With `relay`, connects only through a TURN server, which hides this device's addresses. Default: `all`. */
  readonly iceTransportPolicy?: 'all' | 'relay'
  /** How long a connected device waits for the author of a change that it cannot deliver. Default: 30 seconds. */
  readonly waitMsMax?: number
  /** The WebRTC implementation. Defaults to the global one. Without any, the client uses only the server. */
  readonly RTCPeerConnection?: new (
    configuration: RTCConfiguration,
  ) => RTCPeerConnection
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<WebRtcLimits>
}

/** A page to which this tab has a direct connection. */
export interface ConnectedPage {
  /** The name of the page's device. */
  readonly node: string
  /** `user:ID` or `node:NAME`, as verified by the server; undefined if the credential names nobody. */
  readonly who: string | undefined
}

/** The state of a tab's direct connections. */
export interface PageConnectionsStatus {
  /** Whether there is a WebRTC implementation. */
  readonly supported: boolean
  /** The connected pages. Empty if other tabs make the connections for all of this tab's documents. */
  readonly pages: readonly ConnectedPage[]
  /** The last failure, for diagnosis; undefined once a connection opens. Edits still go through the server. */
  readonly lastError: Error | undefined
}

/** The direct connections of a client. */
export interface PageConnections {
  /** The current status. The object's identity changes only when its content does. */
  readonly status: PageConnectionsStatus
  /** Calls `listener` when `status` changes. Returns a function that unsubscribes. */
  onStatus(listener: () => void): () => void
  /** Closes all direct connections for good. Documents continue through the server. `client.close()` includes this. */
  close(): void
}
