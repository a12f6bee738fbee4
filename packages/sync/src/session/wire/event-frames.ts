/** The frames of one-off events, such as reactions, which are passed on and never stored. Since version 7. */

/** Sends an event to the other clients in a document. The server responds with `event` or `dropped`. */
export interface Broadcast {
  readonly kind: 'broadcast'
  readonly handle: number
  /** Chosen by the client, to recognize the response. */
  readonly id: string
  readonly payload: Uint8Array
}

/** An event with its server-verified sender. */
export interface SentEvent {
  readonly session: string
  readonly node: string
  /** `user:ID` or `node:NAME`; empty if the credential has no subject. */
  readonly who: string
  readonly payload: Uint8Array
}

export interface Delivered extends SentEvent {
  readonly kind: 'event'
  readonly handle: number
  /** In the copy echoed to the sender, the id from its `broadcast` frame. Empty for other recipients. */
  readonly id: string
}

/** Reports that a `broadcast` was refused and not delivered to anyone. */
export interface Dropped {
  readonly kind: 'dropped'
  readonly handle: number
  readonly id: string
  readonly code: string
  readonly message: string
  readonly retryAfterMs: number
}

/** The event frames that a server sends. */
export type EventFrame = Delivered | Dropped
