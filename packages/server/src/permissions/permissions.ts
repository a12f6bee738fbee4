/**
 * Built-in authorization. A principal's role in a document is the strongest of its grants, the tenant's rules and its
 * credential's role, except that an API key never exceeds its role. Checks are synchronous and run under the document's
 * lock, so no change is accepted after a permission is revoked.
 */
import { type DocumentKey, includesRole, type Principal, type Role } from '@joinery/sync'
import { matchesPattern } from './document-pattern.ts'
import { byRule, type Grants, granteeOf, NO_GRANTS } from './grant.ts'
import { BY_DEFAULT, EVERYTHING, OUT_OF_SCOPE, type Permission, type PermissionSource } from './permission.ts'
import { noRules, type TenantRule, type TenantRules, unknownRules } from './tenant-rules.ts'
import { EVERYBODY, hasFixedRole, isDescribed, namesOf, ownNameOf, RULES, raisingNamesOf } from './who.ts'

/** A set of documents: those that grant a role to one of `names`, or whose id matches one of `patterns`. */
export interface Reach {
  readonly names: readonly string[]
  readonly patterns: readonly string[]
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

  constructor(rules: TenantRules = noRules) {
    this.rules = rules
  }

  /** Returns a principal's permission. `grants` is undefined if the document does not exist. */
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
    if (!isDescribed(principal) || includesRole(role, 'reader')) return undefined
    const names = raisingNamesOf(principal)
    const helpful = (this.rules.of(tenant) ?? []).filter(
      (rule) => names.includes(rule.who) && includesRole(rule.role, 'reader'),
    )
    return { names, patterns: helpful.map(({ documents }) => documents) }
  }

  /** Whether a principal owns all documents of its tenant, and may therefore manage its rules. */
  administers(principal: Principal): boolean {
    const { documents, role, tenant } = principal
    if (documents !== undefined) return false
    if (!isDescribed(principal) || role === 'owner') return true
    const names = raisingNamesOf(principal)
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
    if (!includesRole(permission.role, 'writer') || permission === EVERYTHING) return permission
    return this.of(principal, document, this.grantsOfCreator(principal))
  }

  /** Returns a new document's grants. It has no owner if its creator has no name or cannot be one. */
  grantsOfCreator(principal: Principal): Grants {
    const owner = ownNameOf(principal)
    if (owner === undefined || hasFixedRole(principal)) return NO_GRANTS
    const needsRule = this.rules.of(principal.tenant) !== undefined && !includesRole(principal.role ?? 'none', 'writer')
    return { [needsRule ? byRule(owner) : owner]: 'owner' }
  }

  /** Leaves out the grants whose rule has ended. A person's groups are unknown here, so any group's rule counts. */
  inForce({ tenant, id }: DocumentKey, grants: Grants): Grants {
    const lasts = ([key, role]: [string, Role]): boolean => {
      const who = granteeOf(key)
      const mayName = (rule: TenantRule) => rule.who === who || rule.who === EVERYBODY || rule.who.startsWith('group:')
      const supports = (rule: TenantRule) => mayName(rule) && upholds(rule, role) && matchesPattern(rule.documents, id)
      return who === key || this.rules.of(tenant)?.some(supports) === true
    }
    return Object.fromEntries(Object.entries(grants).filter(lasts))
  }
}

/** Whether a rule gives what it took to get a grant of this role: a writer who creates a document owns it. */
const upholds = (rule: TenantRule, role: Role): boolean => includesRole(rule.role, role === 'owner' ? 'writer' : role)

export const isForAdministrators = ({ documents, role }: TenantRule): boolean => documents === '*' && role === 'owner'

function decide(
  principal: Principal,
  document: string,
  { grants, rules }: { readonly grants: Grants | undefined; readonly rules: readonly TenantRule[] | undefined },
): Permission {
  const { role, documents } = principal
  if (documents !== undefined && !documents.some((pattern) => matchesPattern(pattern, document))) return OUT_OF_SCOPE
  if (!isDescribed(principal)) return EVERYTHING
  if (role === undefined && grants === undefined && rules === undefined) return BY_DEFAULT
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
  const raising = raisingNamesOf(principal)
  const own = matching.filter((rule) => raising.includes(rule.who))
  for (const who of raising) {
    consider(grants?.[who] ?? 'none', { by: 'grant', who })
    const given = grants?.[byRule(who)]
    const rule = given && own.find((each) => upholds(each, given))
    if (rule) consider(given, { by: 'grant', who, rule })
  }
  const giving = grants?.[RULES] === undefined ? own : own.filter(isForAdministrators)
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
