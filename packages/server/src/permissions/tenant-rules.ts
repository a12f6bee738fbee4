/** Rules of a tenant about patterns of documents. */
import type { Role } from '@joinery/sync'

/** Names the rule among those of its tenant. */
export interface RuleKey {
  /** A pattern of document ids, in which `*` stands for any text. */
  readonly documents: string
  readonly who: string
}

export interface TenantRule extends RuleKey {
  readonly role: Role
  /** The role that a change of a root field needs, for those whom the rule names. */
  readonly fields?: Readonly<Record<string, Role>> | undefined
}

/** The rules as the server has them in memory. */
export interface TenantRules {
  /** The same list until it changes. Undefined for a tenant that never had rules, where everybody may do everything. */
  of(tenant: string): readonly TenantRule[] | undefined
  /** Calls back when the rules of a tenant have changed, until the returned function is called. */
  watch(onChange: (tenant: string) => void): () => void
}

export const noRules: TenantRules = { of: () => undefined, watch: () => () => {} }

/** In place of rules that cannot be read. They may have restricted any field, so only owners write. */
export const unknownRules: readonly TenantRule[] = []
