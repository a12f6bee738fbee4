import type { Role } from '@joinery/sync'
/** Restrictions on a key. A key without any has full access to its tenant's documents and never expires. */
export interface KeyScope {
  /** The key's role in documents that grant its holder no other role. */
  readonly role?: Role | undefined
  /** Patterns for the document ids that the key can access, such as `plans/*`. */
  readonly documents?: readonly string[] | undefined
  /** The only device that may use the key. Other clients then cannot write as this device. */
  readonly node?: string | undefined
  /** An RFC 3339 timestamp. */
  readonly expiresAt?: string | undefined
}

/** An API key's metadata, without its secret. */
export interface KeyRecord extends KeyScope {
  /** Identifies the key, for example to revoke it. It is not secret. */
  readonly id: string
  /** Empty for operator keys. */
  readonly tenant: string
  /** A label that tells operators what the key is for. */
  readonly name: string
  /** When the key was created, as an RFC 3339 timestamp. */
  readonly createdAt: string
  /** When the key was revoked, as an RFC 3339 timestamp. Absent if it has not been. */
  readonly revokedAt?: string
  /** Operator keys can use the console for all tenants, but cannot access documents in any other way. */
  readonly isOperator?: boolean | undefined
}
