/** The messages with which clients deliver each other's changes: JSON in UTF-8, as in `docs/protocol/webrtc.md`. */

/** The extension channel of these messages. */
export const deliveryChannel = 3

/** A signature is this prefix of the HMAC-SHA-256 of a change. */
export const signatureBytes = 16

/** What an author needs to sign its changes to one document. */
export interface SigningKey {
  /** Tells the server who has the key. Nobody else can read it. */
  readonly ticket: string
  readonly key: string
}

/** With `undeliverable`, the server may still accept the changes from their author. */
export type DeliveryOutcome = 'done' | 'later' | 'refused' | 'undeliverable'

export type DeliveryRequest =
  | { readonly kind: 'key' | 'revoke' }
  | {
      readonly kind: 'deliver'
      readonly ticket: string
      readonly changes: readonly (readonly [change: string, signature: string])[]
    }

export type DeliveryMessage =
  | ({ readonly kind: 'key' } & SigningKey)
  | { readonly kind: 'answer'; readonly id: number; readonly outcome: DeliveryOutcome }
