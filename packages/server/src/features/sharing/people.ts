/** Types for looking up, signing out and erasing a person, device or key. */
import type { DocumentType, Principal, Role } from '@joinery/sync'
import type { KeyRecord } from '../../access/key-record.ts'
import type { Erased } from '../../audit/audit.ts'
import type { TenantRule } from '../../permissions/tenant-rules.ts'

/** A document in which the person has a role or has made changes. */
export interface PersonDocument {
  readonly id: string
  readonly type: DocumentType
  /** The role that the document grants the person directly. */
  readonly role: Role
  /** A role that was suspended after a restore. It applies again once the document is reopened. */
  readonly suspendedRole?: Role
  /** The number of open invitations that the person created. */
  readonly invitations: number
  readonly wrote: boolean
  /** When the person's earliest uncompacted change was stored, as an RFC 3339 timestamp. */
  readonly firstChange?: string
  readonly lastChange?: string
}

export interface PersonQuery {
  readonly cursor?: string | undefined
  /** The number of documents to examine per page. */
  readonly limit: number
}

export interface PersonAnswer {
  readonly who: string
  readonly rules: readonly TenantRule[]
  readonly keys: readonly Omit<KeyRecord, 'tenant'>[]
  /** The person's public keys for encrypted documents, if any. Only on the first page. */
  readonly identity?: readonly string[]
  /** The examined documents that refer to the person. */
  readonly documents: readonly PersonDocument[]
  /** The documents that this request skipped because they are too large to load. Absent if there are none. */
  readonly oversized?: readonly string[]
  /** The cursor for the next page. Absent on the last page. */
  readonly cursor?: string
}

export interface ErasureReceipt {
  readonly who: string
  /** When the erasure was performed, as an RFC 3339 timestamp. */
  readonly time: string
  readonly erased: Erased
  /** Human-readable descriptions of the data that the server cannot erase. */
  readonly remains: readonly string[]
  /** The damaged documents that this request skipped. Absent if there are none. */
  readonly damaged?: readonly string[]
  /** The documents that this request skipped because they are too large to load. Absent if there are none. */
  readonly oversized?: readonly string[]
  /** The hash of the entry in the audit log, if there is one. */
  readonly audit?: string
  /** The cursor to continue from. Absent once the erasure is complete. */
  readonly cursor?: string
}

export interface SignedOut {
  readonly who: string
  /** The token's id, if only one token was revoked. */
  readonly token?: string
  /** Tokens issued up to this RFC 3339 timestamp are invalid. */
  readonly time: string
}

/** Looks up, signs out and erases a person, device or key within a tenant. */
export interface People {
  /** Returns what the tenant's data records about a person. */
  find(caller: Principal, who: string, query: PersonQuery): Promise<PersonAnswer>
  /** Erases a person. Throws `PRECONDITION_FAILED` if they are the last owner of a document. */
  erase(caller: Principal, who: string, cursor?: string): Promise<ErasureReceipt>
  /** Revokes all of a person's tokens issued so far, or only the given one. */
  signOut(caller: Principal, who: string, token?: string): Promise<SignedOut>
}
