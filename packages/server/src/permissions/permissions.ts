/**
 * Built-in authorization. A principal's role in a document is the strongest of its grants, the tenant's rules and its
 * credential's role. Checks are synchronous and run under the document's lock, so no change is accepted after a
 * permission is revoked.
 */
import { includesRole, type Principal, type Role } from '@joinery/sync'
import { matchesPattern } from './document-pattern.ts'
import { BY_DEFAULT, EVERYTHING, OUT_OF_SCOPE, type Permission, type PermissionSource } from './permission.ts'
import { noRules, type TenantRule, type TenantRules, unknownRules } from './tenant-rules.ts'
import { isDescribed, namesOf, ownNameOf, RULES } from './who.ts'

/** The roles that a document grants, keyed by grantee, such as `user:ID`. */
export type Grants = Readonly<Record<string, Role>>

/** A set of documents: those that grant a role to one of `names`, or whose id matches one of `patterns`. */
export interface Reach {
  readonly names: readonly string[]
  readonly patterns: readonly string[]
}

export interface DefaultRole {
  /** The role that a principal without `role` has in unrestricted documents. Defaults to `owner`. */
  readonly defaultRole?: Role
}

interface PermissionOptions {
  readonly lostDocuments?: 'closed' | 'open' | undefined
  readonly newDocuments?: 'open' | 'private' | undefined
}

interface Known {
  readonly grants: Grants | undefined
  readonly rules: readonly TenantRule[] | undefined
  readonly permission: Permission
}

/** The maximum number of cached document permissions per session. */
const KNOWN_MAX = 1_000

export class Permissions {
  readonly rules: TenantRules
  /** Caches results, since every change is checked. Grants and rules are immutable, so `===` detects updates. */
  readonly #known = new WeakMap<Principal, Map<string, Known>>()
  readonly #options: PermissionOptions

  constructor(rules: TenantRules = noRules, { lostDocuments, newDocuments }: PermissionOptions = {}) {
    this.rules = rules
    this.#options = { lostDocuments, newDocuments }
  }

  /** Whether the person who creates a document in this tenant becomes its owner. */
  creatorsOwn(tenant: string): boolean {
    return this.#options.newDocuments === 'private' || this.rules.of(tenant) !== undefined
  }

  /** Whether a lost document comes back open. Any sign that roles are used overrides the option. */
  comesBackOpen(tenant: string, grants: Grants | undefined): boolean {
    return this.#options.lostDocuments === 'open' && grants === undefined && !this.creatorsOwn(tenant)
  }

  /** Returns a principal's permission. `grants` is undefined if the document has none or does not exist. */
  of(principal: Principal, document: string, grants: Grants | undefined): Permission {
    if (principal.documents === undefined && !isDescribed(principal)) return EVERYTHING
    const rules = this.rules.of(principal.tenant)
    const known = this.#known.get(principal) ?? new Map<string, Known>()
    const before = known.get(document)
    if (before !== undefined && before.grants === grants && before.rules === rules) return before.permission
    const permission = decide(principal, document, { grants, rules })
    if (known.size === KNOWN_MAX) known.clear()
    this.#known.set(principal, known.set(document, { grants, rules, permission }))
    return permission
  }

  /** Returns the set of documents that a principal might be able to read, or undefined if none can be ruled out. */
  reachOf(principal: Principal): Reach | undefined {
    const { role = 'none', tenant } = principal
    const rules = this.rules.of(tenant)
    // If the tenant has no rules, every document without grants is open to everybody.
    if (!isDescribed(principal) || rules === undefined || includesRole(role, 'reader')) return undefined
    const names = namesOf(principal)
    const helpful = rules.filter((rule) => names.includes(rule.who) && includesRole(rule.role, 'reader'))
    return { names, patterns: helpful.map(({ documents }) => documents) }
  }

  /** Whether a principal owns all documents of its tenant, and may therefore manage its rules. */
  administers(principal: Principal): boolean {
    const { documents, role, tenant } = principal
    if (documents !== undefined) return false
    if (!isDescribed(principal) || role === 'owner') return true
    const names = namesOf(principal)
    return this.rules.of(tenant)?.some((rule) => isForAdministrators(rule) && names.includes(rule.who)) === true
  }

  /** Whether a rule gives access to a document to anyone besides this principal and tenant administrators. */
  hasRulesForOthers(principal: Principal, document: string): boolean {
    const letsIn = (rule: TenantRule): boolean =>
      rule.role !== 'none' && rule.who !== ownNameOf(principal) && matchesPattern(rule.documents, document)
    return this.rules.of(principal.tenant)?.some((rule) => letsIn(rule) && !isForAdministrators(rule)) === true
  }

  /** Returns a principal's permission for a document that does not exist yet. Its creator becomes its owner. */
  ofCreator(principal: Principal, document: string): Permission {
    const permission = this.of(principal, document, undefined)
    const grants = includesRole(permission.role, 'writer') ? this.grantsOfCreator(principal) : undefined
    return grants === undefined ? permission : this.of(principal, document, grants)
  }

  /** Returns a new document's grants. If its creator has no name, a private document is closed without an owner. */
  grantsOfCreator(principal: Principal): Grants | undefined {
    const owner = ownNameOf(principal)
    if (owner === undefined) return this.#options.newDocuments === 'private' ? {} : undefined
    return this.creatorsOwn(principal.tenant) ? { [owner]: 'owner' } : undefined
  }
}

const isForAdministrators = ({ documents, role }: TenantRule): boolean => documents === '*' && role === 'owner'

function decide(
  principal: Principal & DefaultRole,
  document: string,
  { grants, rules }: { readonly grants: Grants | undefined; readonly rules: readonly TenantRule[] | undefined },
): Permission {
  const { role, defaultRole, documents } = principal
  if (documents !== undefined && !documents.some((pattern) => matchesPattern(pattern, document))) return OUT_OF_SCOPE
  if (!isDescribed(principal)) return EVERYTHING
  if (role === undefined && grants === undefined && rules === undefined) {
    return defaultRole === undefined ? BY_DEFAULT : { ...BY_DEFAULT, role: defaultRole, source: { by: 'credential' } }
  }
  const names = namesOf(principal)
  const matching = (rules ?? []).filter((rule) => names.includes(rule.who) && matchesPattern(rule.documents, document))
  let strongest: Role = 'none'
  let source: PermissionSource = { by: 'nobody' }
  const consider = (given: Role, by: PermissionSource): void => {
    if (includesRole(strongest, given)) return
    strongest = given
    source = by
  }
  if (role !== undefined) consider(role, { by: 'credential' })
  for (const who of names) if (grants && Object.hasOwn(grants, who)) consider(grants[who] as Role, { by: 'grant', who })
  const giving = grants?.[RULES] === undefined ? matching : matching.filter(isForAdministrators)
  for (const rule of giving) consider(rule.role, { by: 'rule', rule })
  if (rules === unknownRules && includesRole(strongest, 'reader') && !includesRole(strongest, 'owner'))
    strongest = 'reader'
  return { role: strongest, fields: fieldsOf(matching), source }
}

/** Returns the role required per field. If rules disagree, the most permissive one wins, as it does for roles. */
function fieldsOf(rules: readonly TenantRule[]): ReadonlyMap<string, Role> {
  const needed = new Map<string, Role>()
  for (const { fields = {} } of rules) {
    for (const [name, role] of Object.entries(fields)) {
      const other = needed.get(name)
      if (other === undefined || includesRole(other, role)) needed.set(name, role)
    }
  }
  return needed
}
