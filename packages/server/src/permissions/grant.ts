/** Grants and invitations, as documents store them. */
import { type Role, strongestRole } from '@joinery/sync'

/** The roles that a document grants, keyed by grantee, such as `user:ID`, or by `byRule(grantee)`. */
export type Grants = Readonly<Record<string, Role>>

export const NO_GRANTS: Grants = {}

const BY_RULE = 'rule:'

/** Returns the key of a grant that somebody got through a rule, and that lasts only while a rule lets them in. */
export const byRule = (who: string): string => BY_RULE + who

/** Returns the grantee that a key of `Grants` names. */
export const granteeOf = (key: string): string => (key.startsWith(BY_RULE) ? key.slice(BY_RULE.length) : key)

/** Returns the role that a document grants to a name, outright or through a rule. */
export function grantedTo(grants: Grants | undefined, who: string): Role {
  return strongestRole([grants?.[who] ?? 'none', grants?.[byRule(who)] ?? 'none'])
}

export function withoutGrantee(grants: Grants, who: string): Grants {
  const { [who]: _, [byRule(who)]: _byRule, ...others } = grants
  return others
}

/** A role that a document grants. */
export interface Grant {
  /** `user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody in the tenant. */
  readonly who: string
  readonly role: Role
}

/** An invitation as stored in the document's attributes. */
export interface Invitation {
  /** Identifies the invitation, for example to revoke it. It is not secret. */
  readonly id: string
  /** The role that accepting the invitation grants. */
  readonly role: Role
  /** The number of remaining uses. */
  readonly uses: number
  /** When the invitation expires, as an RFC 3339 timestamp. */
  readonly expiresAt: string
  /** SHA-256 of the token, hexadecimal. */
  readonly hash: string
  /** The invitation's creator. Absent if the creator acted for the whole tenant. */
  readonly by?: string | undefined
  /** Marks of the people whose role was lowered after it was created, and who therefore cannot accept it. */
  readonly barred?: readonly string[] | undefined
  /** Absent in invitations created by older releases. */
  readonly maker?: InvitationMaker | undefined
}

/** The credentials of an invitation's creator, kept to check later that the creator is still an owner. */
export interface InvitationMaker {
  readonly key?: string | undefined
  /** The role of the creator's key or token. */
  readonly role?: Role | undefined
  /** The groups through which the creator owned the document. Absent if the creator acted for the whole tenant. */
  readonly groups?: readonly string[] | undefined
}
