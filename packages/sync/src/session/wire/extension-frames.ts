/** The frames of optional features. Payloads are opaque here, so that clients carry only the codecs that they use. */

/** The channel on which pages find each other and negotiate direct connections. */
export const signallingChannel = 1

/** A message of an optional feature to a client. */
export interface ExtensionFrame {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'extension'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** Identifies the feature. */
  readonly channel: number
  /** The message, in the feature's own encoding. */
  readonly payload: Uint8Array
}

/** A message of an optional feature to the server, which ignores channels that it does not serve. */
export interface ExtensionRequest extends Omit<ExtensionFrame, 'kind'> {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'request-extension'
}
