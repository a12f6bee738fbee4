/** Reads and edits a tenant's access rules, and explains why a request is allowed or denied. */
import { isDeepStrictEqual } from 'node:util'
import { includesRole, type Principal } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { audited, auditedRevocation, entryBy, type PermissionEvent } from '../../audit/audit.ts'
import { grantsOf, suspendedOf } from '../../documents/attributes.ts'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { ServerError } from '../../errors.ts'
import { describeSource } from '../../permissions/describe.ts'
import { matchesPattern } from '../../permissions/document-pattern.ts'
import { denial, type Permission, writeDenial } from '../../permissions/permission.ts'
import { requireNone } from '../../permissions/require.ts'
import type { RuleBook } from '../../permissions/rule-book.ts'
import type { RuleKey, TenantRule } from '../../permissions/tenant-rules.ts'
import { EVERYBODY, isWho } from '../../permissions/who.ts'
import { askAll } from '../../policy/ask-all.ts'
import { reading, ruling } from '../../policy/requests.ts'
import type { Caller } from '../../types.ts'
import { grantListOf, listOf } from './grants.ts'
import type { InvitationEditor } from './invitations.ts'
import type { ClosedAnswer, ClosedQuery, ExplainRequest, Explanation, TenantAccess } from './types.ts'

export interface RuleEditorOptions extends Pick<ServiceParts, 'store' | 'permissions' | 'registry' | 'gate' | 'audit'> {
  readonly rules: RuleBook
  readonly invitations: Pick<InvitationEditor, 'removeOrphaned'>
}

/** The role required for each action other than `write`, where the role depends on the field. */
const needed = { read: 'reader', delete: 'owner', grant: 'owner', recover: 'owner' } as const

/** The number of documents scanned per page when listing documents closed after a restore. */
const PAGE = 1_000

export class RuleEditor implements TenantAccess {
  readonly #options: RuleEditorOptions

  constructor(options: RuleEditorOptions) {
    this.#options = options
  }

  async rules(caller: Caller): Promise<readonly TenantRule[]> {
    this.#requireAdministrator(caller)
    await this.#options.gate.require(reading(caller, EVERYBODY, 'http'))
    return this.#options.rules.of(caller.tenant) ?? []
  }

  async setRule(caller: Caller, rule: TenantRule): Promise<void> {
    if (!isWho(rule.who)) {
      throw new ServerError(
        'BODY_INVALID',
        `${JSON.stringify(rule.who)} is not user:ID, group:NAME, node:NAME, key:ID or *`,
      )
    }
    await this.#change(caller, { rule, event: { event: 'rule', rule } }, (rules) => rules.set(caller.tenant, rule))
  }

  removeRule(caller: Caller, rule: RuleKey): Promise<boolean> {
    const removal = { rule: { ...rule, role: 'none' }, event: { event: 'rule removed', rule } } as const
    return this.#change(caller, removal, (rules) => rules.remove(caller.tenant, rule))
  }

  async #change<A>(
    caller: Caller,
    { rule, event }: { readonly rule: TenantRule; readonly event: PermissionEvent },
    change: (rules: RuleBook) => Promise<A>,
  ): Promise<A> {
    const { gate, audit, rules, registry, invitations } = this.#options
    this.#requireAdministrator(caller)
    await gate.require(ruling(caller, rule))
    // Reload the rules in case another server has just changed this one. Ignore damage to other tenants' rules.
    await unlessDamaged(rules.refresh())
    const before = rules
      .of(caller.tenant)
      ?.find(({ documents, who }) => documents === rule.documents && who === rule.who)
    const run = takesAway(before, event) ? auditedRevocation : audited
    const answer = await run(audit, entryBy(caller, event), () => change(rules))
    // Wait for changes accepted under the old rules, so that none is stored after the response.
    await registry.settled(caller.tenant)
    // A writer can own the documents that they created.
    if (before && includesRole(before.role, 'writer') && !includesRole(rule.role, before.role))
      await invitations.removeOrphaned(caller, before)
    return answer
  }

  async closed(caller: Caller, { documents = '*', cursor }: ClosedQuery): Promise<ClosedAnswer> {
    const { store, gate, permissions } = this.#options
    requireNone(permissions.administers(caller) ? undefined : 'only tenant-wide owners may list closed documents')
    await gate.require(reading(caller, EVERYBODY, 'http'))
    const page = await store.documents(caller.tenant, { limit: PAGE, ...(cursor !== undefined && { cursor }) })
    const closed = page.items.flatMap((head) => {
      const suspended = matchesPattern(documents, head.key.id) ? suspendedOf(head) : undefined
      return suspended
        ? [{ id: head.key.id, grants: grantListOf(head, permissions), suspended: listOf(suspended) }]
        : []
    })
    const isReadable = await askAll(closed, ({ id }) => gate.allows(reading(caller, id, 'http')))
    return {
      documents: closed.filter((_, i) => isReadable[i]),
      ...(page.cursor !== undefined && { cursor: page.cursor }),
    }
  }

  #requireAdministrator(caller: Caller): void {
    const isAllowed = this.#options.permissions.administers(caller)
    requireNone(isAllowed ? undefined : 'managing access rules requires the tenant-wide owner role')
  }

  async explain(caller: Caller, request: ExplainRequest): Promise<Explanation> {
    const { who, document } = request
    const { store, permissions } = this.#options
    const grants = grantsOf(await store.head({ tenant: caller.tenant, id: document }))
    const permissionOf = (principal: Principal): Permission => permissions.of(principal, document, grants)
    if (who !== undefined && !permissions.administers(caller)) requireNone(denial(permissionOf(caller), 'owner'))
    const named = [...Object.keys(grants ?? {}), ...(permissions.rules.of(caller.tenant) ?? []).map((rule) => rule.who)]
    const groups = request.anyGroup ? groupsAmong(named) : (request.groups ?? [])
    const permission = permissionOf(who === undefined ? caller : principalNamed(caller.tenant, who, groups))
    const reason = denialOf(permission, request)
    return {
      allowed: reason === undefined,
      role: permission.role,
      source: permission.source,
      reason:
        reason === undefined ? describeSource(permission.source) : `${reason}: ${describeSource(permission.source)}`,
    }
  }
}

/** Returns whether a change only reduces access, by removing a rule that grants a role or by lowering that role. */
function takesAway(before: TenantRule | undefined, event: PermissionEvent): boolean {
  if (event.event !== 'rule') return before?.role !== 'none'
  const { role, fields = {} } = event.rule
  return before !== undefined && !includesRole(role, before.role) && isDeepStrictEqual(fields, before.fields ?? {})
}

function denialOf(permission: Permission, { action, field }: ExplainRequest): string | undefined {
  if (action !== 'write') return denial(permission, needed[action])
  if (field !== undefined) return writeDenial(permission, [field])
  return includesRole(permission.role, 'writer') ? undefined : writeDenial(permission, 'all')
}

const groupsAmong = (names: readonly string[]): string[] =>
  names.flatMap((name) => /^group:(.*)/s.exec(name)?.[1] ?? [])

/** Builds a principal for `who`, as if its credential carried no role. */
function principalNamed(tenant: string, who: string, groups: readonly string[]): Principal {
  if (!isWho(who))
    throw new ServerError(
      'BODY_INVALID',
      `${JSON.stringify(who)} is not a valid value for "who": expected a name such as user:ID`,
    )
  const id = who.slice(who.indexOf(':') + 1)
  const somebody = { tenant, node: '' }
  if (who === EVERYBODY) return { ...somebody, groups }
  if (who.startsWith('group:')) return { ...somebody, groups: [id, ...groups] }
  if (who.startsWith('key:')) return { ...somebody, key: id, groups }
  return { ...somebody, subject: who, groups }
}
