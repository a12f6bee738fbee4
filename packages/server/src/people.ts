/** What the server keeps about one person, device or key, and what is left after its erasure. */
import type { DocumentType, Principal, Role } from '@joinery/sync'
import type { KeyRecord } from './keys.ts'
import type { TenantRule } from './permissions/tenant-rules.ts'

/** A document in which somebody has a role, or wrote something. */
export interface PersonDocument {
  readonly id: string
  readonly type: DocumentType
  /** The role that the document grants them by name. */
  readonly role: Role
  /** The role that counts again when a document that was closed after a restore is reopened. */
  readonly suspendedRole?: Role
  /** Open invitations that they have made. */
  readonly invitations: number
  readonly wrote: boolean
  /** When their first change was stored, of those that the history still has. RFC 3339. */
  readonly firstChange?: string
  readonly lastChange?: string
}

export interface PersonQuery {
  readonly cursor?: string | undefined
  /** Documents examined for a page. */
  readonly limit: number
}

export interface PersonAnswer {
  readonly who: string
  readonly rules: readonly TenantRule[]
  readonly keys: readonly Omit<KeyRecord, 'tenant'>[]
  /** Of the documents examined, those that have something of them. */
  readonly documents: readonly PersonDocument[]
  /** Of the next page; absent on the last. */
  readonly cursor?: string
}

/** How much was removed. */
export interface Erased {
  readonly roles: number
  readonly invitations: number
  readonly rules: number
  readonly keys: number
  /** Documents whose history named them, and was compacted. */
  readonly histories: number
  /** Remembered answers to their requests. */
  readonly answers: number
}

export interface ErasureReceipt {
  readonly who: string
  /** RFC 3339. */
  readonly time: string
  readonly erased: Erased
  /** What the server cannot erase, in words. */
  readonly remains: readonly string[]
  /** The damaged documents that this request passed over; absent if there are none. */
  readonly damaged?: readonly string[]
  /** The hash of the entry in the audit log, if there is one. */
  readonly audit?: string
  /** Where to go on; absent when everything is done. */
  readonly cursor?: string
}

export interface SignedOut {
  readonly who: string
  /** The id of the only token that was taken back. */
  readonly token?: string
  /** Tokens issued until then do not count. RFC 3339. */
  readonly time: string
}

export interface People {
  find(caller: Principal, who: string, query: PersonQuery): Promise<PersonAnswer>
  /** Throws `PRECONDITION_FAILED` for the last owner of a document. */
  erase(caller: Principal, who: string, cursor?: string): Promise<ErasureReceipt>
  /** Takes back the tokens that were issued until now, or only one. */
  signOut(caller: Principal, who: string, token?: string): Promise<SignedOut>
}
