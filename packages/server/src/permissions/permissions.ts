/**
 * The built-in rules: what a principal may do in a document, by the strongest of its grants, the rules of the tenant, and the role of the credential. They
 * answer at once, so a writer asks while it holds the lock of the document, and no change is accepted after a permission was taken away.
 */
import { includesRole, type Principal, type Role } from '@joinery/sync'
import { matchesPattern } from './document-pattern.ts'
import { BY_DEFAULT, EVERYTHING, OUT_OF_SCOPE, type Permission, type PermissionSource } from './permission.ts'
import { noRules, type TenantRule, type TenantRules, unknownRules } from './tenant-rules.ts'
import { isDescribed, namesOf, ownNameOf, RULES } from './who.ts'

/** Roles that a document grants, by name. */
export type Grants = Readonly<Record<string, Role>>

/** Documents that grant a role to one of these names, and those whose ids match a pattern. */
export interface Reach {
  readonly names: readonly string[]
  readonly patterns: readonly string[]
}

export interface DefaultRole {
  /** Of a principal without `role`: their role in documents that are open to everybody, instead of `owner`. */
  readonly defaultRole?: Role
}

interface Known {
  readonly grants: Grants | undefined
  readonly rules: readonly TenantRule[] | undefined
  readonly permission: Permission
}

/** Documents of one session whose permissions are remembered. */
const KNOWN_MAX = 1_000

export class Permissions {
  readonly rules: TenantRules
  /** Sessions ask about each change. Grants and rules are replaced, never changed, so the same ones give the same answer. */
  readonly #known = new WeakMap<Principal, Map<string, Known>>()

  constructor(rules: TenantRules = noRules) {
    this.rules = rules
  }

  /** @param grants of the document; undefined if it has none, or does not exist. */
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

  /** Where a principal may find documents to read; undefined if any document may be one. */
  reachOf(principal: Principal): Reach | undefined {
    const { role = 'none', tenant } = principal
    const rules = this.rules.of(tenant)
    // Without rules, documents that grant nothing are open to everybody.
    if (!isDescribed(principal) || rules === undefined || includesRole(role, 'reader')) return undefined
    const names = namesOf(principal)
    const helpful = rules.filter((rule) => names.includes(rule.who) && includesRole(rule.role, 'reader'))
    return { names, patterns: helpful.map(({ documents }) => documents) }
  }

  /** Whether a principal owns all documents of its tenant, and so its rules. */
  administers(principal: Principal): boolean {
    const { documents, role, tenant } = principal
    if (documents !== undefined) return false
    if (!isDescribed(principal) || role === 'owner') return true
    const names = namesOf(principal)
    return this.rules.of(tenant)?.some((rule) => isForAdministrators(rule) && names.includes(rule.who)) === true
  }

  /** Whether a rule lets somebody into a document, other than this principal and the owners of all documents. */
  hasRulesForOthers(principal: Principal, document: string): boolean {
    const letsIn = (rule: TenantRule): boolean =>
      rule.role !== 'none' && rule.who !== ownNameOf(principal) && matchesPattern(rule.documents, document)
    return this.rules.of(principal.tenant)?.some((rule) => letsIn(rule) && !isForAdministrators(rule)) === true
  }

  /** What a principal may do in a document that does not exist: whoever may create it, owns it. */
  ofCreator(principal: Principal, document: string): Permission {
    const permission = this.of(principal, document, undefined)
    const grants = includesRole(permission.role, 'writer') ? this.grantsOfCreator(principal) : undefined
    return grants === undefined ? permission : this.of(principal, document, grants)
  }

  /** What a new document grants its author. Nothing where everybody may do everything, or the author acts for the tenant. */
  grantsOfCreator(principal: Principal): Grants | undefined {
    const owner = ownNameOf(principal)
    return owner === undefined || this.rules.of(principal.tenant) === undefined ? undefined : { [owner]: 'owner' }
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

/** Where rules differ about a field, the weakest role that one of them asks for is enough, as the strongest role of a principal counts. */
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
