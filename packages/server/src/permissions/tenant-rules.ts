/** Tenant rules, which give roles in all documents that match a pattern. */
import type { Role } from '@joinery/sync'

/** Identifies a rule within its tenant. */
export interface RuleKey {
  /** A document id pattern, in which `*` matches any text. */
  readonly documents: string
  /** The principals that the rule applies to, such as `user:ID` or `group:NAME`. */
  readonly who: string
}

/** Grants a role in all documents of a tenant whose ids match a pattern. */
export interface TenantRule extends RuleKey {
  /** The role that the rule grants in matching documents. */
  readonly role: Role
  /** The role required to change each root field. Applies to the principals that match `who`. */
  readonly fields?: Readonly<Record<string, Role>> | undefined
}

/** The server's in-memory view of all tenants' rules. */
export interface TenantRules {
  /** Returns a tenant's rules (the same array until they change), or undefined if it never had any. */
  of(tenant: string): readonly TenantRule[] | undefined
  /** Calls `onChange` when a tenant's rules change. Returns a function that unsubscribes. */
  watch(onChange: (tenant: string) => void): () => void
}

export const noRules: TenantRules = { of: () => undefined, watch: () => () => {} }

/** The sentinel for unreadable rules. Only owners may write, because the real rules could restrict any field. */
export const unknownRules: readonly TenantRule[] = []
