/** Request and response types for access control: grants, invitations and rules. */
import type { Role } from '@joinery/sync'
import type { Grant, Invitation } from '../../permissions/grant.ts'
import type { PermissionSource } from '../../permissions/permission.ts'
import type { RuleKey, TenantRule } from '../../permissions/tenant-rules.ts'
import type { Caller, DocumentState, Idempotency } from '../../types.ts'

export interface GrantRequest extends Grant {
  readonly idempotency?: Idempotency | undefined
}

export interface GrantAnswer extends DocumentState, Grant {}

export interface GrantsAnswer extends DocumentState {
  readonly grants: readonly Grant[]
  /** Roles that were suspended after a restore. They have no effect until an owner grants them again. */
  readonly suspended?: readonly Grant[]
}

export interface ClosedQuery {
  /** A document id pattern. Defaults to all documents. */
  readonly documents?: string | undefined
  readonly cursor?: string | undefined
}

/** Documents whose grants were suspended when a device recovered them after a restore. */
export interface ClosedAnswer {
  readonly documents: readonly Required<Pick<GrantsAnswer, 'id' | 'grants' | 'suspended'>>[]
  /** The cursor for the next page. Absent on the last page. */
  readonly cursor?: string
}

/** Lists and changes the roles that documents grant. */
export interface DocumentAccess {
  /** Returns who has which role in a document. */
  list(caller: Caller, id: string): Promise<GrantsAnswer>
  /** Sets a role. The role `none` revokes the grant. */
  set(caller: Caller, id: string, request: GrantRequest): Promise<GrantAnswer>
}

export interface InvitationRequest {
  /** The role granted to anyone who accepts the invitation. */
  readonly role: Role
  /** How many times the invitation can be accepted. */
  readonly uses: number
  /** Seconds until the invitation expires. */
  readonly expiresIn: number
}

export type ShownInvitation = Omit<Invitation, 'hash' | 'maker'>

export interface InvitationsAnswer extends DocumentState {
  readonly invitations: readonly ShownInvitation[]
}

export interface NewInvitation extends DocumentState {
  readonly invitation: ShownInvitation
  /** The secret needed to accept the invitation. It is not stored, so it cannot be retrieved later. */
  readonly token: string
}

/** Lists, creates, revokes and accepts document invitations. */
export interface DocumentInvitations {
  /** Returns the open invitations of a document, without their tokens. */
  list(caller: Caller, id: string): Promise<InvitationsAnswer>
  /** Creates an invitation. Its token is returned only this once. */
  create(caller: Caller, id: string, request: InvitationRequest): Promise<NewInvitation>
  /** Withdraws an invitation by id. Roles that it has already granted remain. */
  revoke(caller: Caller, id: string, invitation: string): Promise<DocumentState>
  /** Redeems an invitation's token, which grants its role to the caller. */
  accept(caller: Caller, id: string, token: string): Promise<GrantAnswer>
}

export interface ExplainRequest {
  /** Whose access to explain. Defaults to the caller. */
  readonly who?: string | undefined
  /** Groups that the person belongs to. */
  readonly groups?: readonly string[] | undefined
  /** Whether to assume that the person belongs to every group, which gives the highest role that they can have. */
  readonly anyGroup?: boolean | undefined
  readonly document: string
  readonly action: 'read' | 'write' | 'grant' | 'delete' | 'recover'
  /** The root field being written, if `action` is `write`. */
  readonly field?: string | undefined
}

/** Whether an action is allowed, and which grant, rule or credential determined that. */
export interface Explanation {
  readonly allowed: boolean
  readonly role: Role
  readonly reason: string
  readonly source: PermissionSource
}

/** Manages a tenant's access rules, and explains access decisions. */
export interface TenantAccess {
  /** Returns all access rules of the caller's tenant. */
  rules(caller: Caller): Promise<readonly TenantRule[]>
  /** Adds a rule, or replaces the one with the same `documents` and `who`. */
  setRule(caller: Caller, rule: TenantRule): Promise<void>
  /** Resolves to false if there is no such rule. */
  removeRule(caller: Caller, rule: RuleKey): Promise<boolean>
  /** Lists the documents that were closed because their roles may have been lost. */
  closed(caller: Caller, query: ClosedQuery): Promise<ClosedAnswer>
  /** Returns a principal's role in a document, and where it comes from. */
  explain(caller: Caller, request: ExplainRequest): Promise<Explanation>
}
