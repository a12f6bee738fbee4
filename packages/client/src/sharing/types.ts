import type { Role } from '@joinery/sync'

/** A document's id, or an open document. */
export type DocumentOrId = string | { readonly id: string }

/** A role that can be granted. */
export type GrantedRole = Exclude<Role, 'none'>

/** A role that a document grants. */
export interface Grant {
  /** `user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody in the tenant. */
  readonly who: string
  /** The granted role. Rules and credentials may give a stronger one. */
  readonly role: GrantedRole
}

/** Options of `createInvitation`. */
export interface InvitationOptions {
  /** The role that accepting the invitation grants. */
  readonly role: GrantedRole
  /** How many times the invitation can be accepted, up to 1,000. Default: 1. */
  readonly uses?: number
  /** How long the invitation is valid, up to 365 days. Rounded up to seconds. Default: 7 days. */
  readonly expiresInMs?: number
}

/** An invitation that can still be accepted. */
export interface Invitation {
  /** Identifies the invitation for `revokeInvitation`. It is not secret. */
  readonly id: string
  /** The role that accepting the invitation grants. */
  readonly role: GrantedRole
  /** The number of remaining uses. */
  readonly uses: number
  /** When the invitation expires, in milliseconds since 1970. */
  readonly expiresAtMs: number
  /** The creator. Absent if the creator acted for the whole tenant. */
  readonly by?: string
}

/** The result of `createInvitation`. */
export interface NewInvitation extends Invitation {
  /** The secret for `acceptInvitation`. The server does not store it, so it cannot be retrieved later. */
  readonly token: string
}
