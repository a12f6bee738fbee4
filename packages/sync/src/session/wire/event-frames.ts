/** The frames of one-off events, such as reactions, which are passed on and never stored. */

/** Sends an event to the other clients in a document. The server responds with `event` or `dropped`. */
export interface Broadcast {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'broadcast'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** Chosen by the client, to recognize the response. */
  readonly id: string
  /** The encoded event. */
  readonly payload: Uint8Array
}

/** An event with its server-verified sender. */
export interface SentEvent {
  /** Identifies the sender's connection. */
  readonly session: string
  /** The name of the author's device. */
  readonly node: string
  /** `user:ID` or `node:NAME`; empty if the credential has no subject. */
  readonly who: string
  /** The encoded event. */
  readonly payload: Uint8Array
}

/** Delivers a one-off event to a client, or confirms it to its sender. */
export interface Delivered extends SentEvent {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'event'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** In the copy echoed to the sender, the id from its `broadcast` frame. Empty for other recipients. */
  readonly id: string
}

/** Reports that a `broadcast` was refused and not delivered to anyone. */
export interface Dropped {
  /** Distinguishes the cases of `Frame`. */
  readonly kind: 'dropped'
  /** The document's handle from the `subscribed` frame. */
  readonly handle: number
  /** The id from the `broadcast` frame. */
  readonly id: string
  /** The machine-readable reason. See `RefusalCode`. */
  readonly code: string
  /** A human-readable explanation. */
  readonly message: string
  /** How long to wait before retrying; 0 if retrying will not help. */
  readonly retryAfterMs: number
}

/** The event frames that a server sends. */
export type EventFrame = Delivered | Dropped
