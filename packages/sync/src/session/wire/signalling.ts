/** The messages of the signalling channel, which are JSON in UTF-8. Specified in `docs/protocol/webrtc.md`. */
import type { AccessState } from './roles.ts'

/** A STUN or TURN server, as `RTCPeerConnection` takes it. */
export interface IceServer {
  readonly urls: string
  readonly username?: string
  readonly credential?: string
}

/** A page in a document, as the server has verified it. */
export interface ListedPage {
  /** The same in all documents, on all servers and after reconnecting. */
  readonly page: string
  readonly session: string
  readonly node: string
  /** `user:ID` or `node:NAME`; empty if the credential has no subject. */
  readonly subject: string
  readonly access: Pick<AccessState, 'role' | 'fields'>
}

/** Only after `gone` does a page's last role remain valid. */
export type LeaveReason = 'gone' | 'unauthenticated' | 'revoked'

export type SignallingRequest =
  | { readonly kind: 'join'; readonly secret: string }
  | { readonly kind: 'leave' }
  | { readonly kind: 'signal'; readonly to: string; readonly data: string }

export type SignallingMessage =
  | { readonly kind: 'ice'; readonly servers: IceServer[] }
  | { readonly kind: 'joined'; readonly page: string }
  | ({ readonly kind: 'page' } & ListedPage)
  | { readonly kind: 'left'; readonly page: string; readonly reason: LeaveReason }
  | { readonly kind: 'signal'; readonly from: string; readonly data: string }
  | { readonly kind: 'refused'; readonly code: string; readonly message: string }
