/** Requests and answers about who may do what: grants, invitations and rules. */
import type { Role } from '@joinery/sync'
import type { PermissionSource } from './permissions/permission.ts'
import type { RuleKey, TenantRule } from './permissions/tenant-rules.ts'
import type { Caller, DocumentState, Idempotency } from './types.ts'

/** A role that a document grants. */
export interface Grant {
  /** `user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody in the tenant. */
  readonly who: string
  readonly role: Role
}

export interface GrantRequest extends Grant {
  readonly idempotency?: Idempotency | undefined
}

export interface GrantAnswer extends DocumentState, Grant {}

export interface GrantsAnswer extends DocumentState {
  readonly grants: readonly Grant[]
  /** Of a document that was closed after a restore: the roles that count again when an owner grants them. */
  readonly suspended?: readonly Grant[]
}

export interface ClosedQuery {
  /** A pattern of document ids; absent for all. */
  readonly documents?: string | undefined
  readonly cursor?: string | undefined
}

/** Documents that were closed when a device brought them back after a restore. */
export interface ClosedAnswer {
  readonly documents: readonly Required<Pick<GrantsAnswer, 'id' | 'grants' | 'suspended'>>[]
  /** Of the next page; absent on the last. */
  readonly cursor?: string
}

/** The roles that documents grant. */
export interface DocumentAccess {
  list(caller: Caller, id: string): Promise<GrantsAnswer>
  /** Replaces a role; `none` takes it away. */
  set(caller: Caller, id: string, request: GrantRequest): Promise<GrantAnswer>
}

export interface InvitationRequest {
  /** What whoever accepts it may do. */
  readonly role: Role
  /** How often it may be accepted. */
  readonly uses: number
  /** Seconds until it ends. */
  readonly expiresIn: number
}

/** An invitation as the document has it. */
export interface Invitation {
  readonly id: string
  readonly role: Role
  /** How often it may still be accepted. */
  readonly uses: number
  /** RFC 3339. */
  readonly expiresAt: string
  /** SHA-256 of the token, hexadecimal. */
  readonly hash: string
  /** Who made it; absent for callers that act for the tenant. */
  readonly by?: string | undefined
  /** Absent in invitations of earlier releases. */
  readonly maker?: InvitationMaker | undefined
}

/** What may have made the maker of an invitation an owner, beside their name. */
export interface InvitationMaker {
  readonly key?: string | undefined
  /** The role of their key or token. */
  readonly role?: Role | undefined
  /** Those of their groups that owned the document; absent for callers that act for the tenant. */
  readonly groups?: readonly string[] | undefined
}

export type ShownInvitation = Omit<Invitation, 'hash' | 'maker'>

export interface InvitationsAnswer extends DocumentState {
  readonly invitations: readonly ShownInvitation[]
}

export interface NewInvitation extends DocumentState {
  readonly invitation: ShownInvitation
  /** What accepts it. It is not stored, so show it once. */
  readonly token: string
}

/** Invitations to documents. */
export interface DocumentInvitations {
  list(caller: Caller, id: string): Promise<InvitationsAnswer>
  create(caller: Caller, id: string, request: InvitationRequest): Promise<NewInvitation>
  revoke(caller: Caller, id: string, invitation: string): Promise<DocumentState>
  accept(caller: Caller, id: string, token: string): Promise<GrantAnswer>
}

export interface ExplainRequest {
  /** Absent for the caller. */
  readonly who?: string | undefined
  /** Groups that the person belongs to. */
  readonly groups?: readonly string[] | undefined
  readonly document: string
  readonly action: 'read' | 'write' | 'grant' | 'delete' | 'recover'
  /** Of a write: the root field. */
  readonly field?: string | undefined
}

/** Whether somebody may do something, and what decides. */
export interface Explanation {
  readonly allowed: boolean
  readonly role: Role
  readonly reason: string
  readonly source: PermissionSource
}

/** The rules of a tenant. */
export interface TenantAccess {
  rules(caller: Caller): Promise<readonly TenantRule[]>
  setRule(caller: Caller, rule: TenantRule): Promise<void>
  /** Answers false if there is no such rule. */
  removeRule(caller: Caller, rule: RuleKey): Promise<boolean>
  closed(caller: Caller, query: ClosedQuery): Promise<ClosedAnswer>
  explain(caller: Caller, request: ExplainRequest): Promise<Explanation>
}
