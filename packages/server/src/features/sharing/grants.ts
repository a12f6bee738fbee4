/**
 * Edits the roles that documents grant. Each grant change is a log entry, so it is ordered with respect to the edits
 * that it allows or forbids.
 */
import { isDeepStrictEqual } from 'node:util'
import { type DocumentHead, includesRole, type Role } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { entryOf } from '../../api/entries.ts'
import { entryBy } from '../../audit/audit.ts'
import { grantsOf, invitationsOf, stateOf, suspendedOf } from '../../documents/attributes.ts'
import type { LoadedDocument } from '../../documents/loaded-document.ts'
import type { Outcome } from '../../documents/outcome.ts'
import type { ShortAnswer } from '../../documents/receipts.ts'
import { requireExisting } from '../../documents/since.ts'
import { ServerError } from '../../errors.ts'
import type { KeyRing } from '../../keys.ts'
import type { Grants } from '../../permissions/grant.ts'
import { byRule, type Grant, grantedTo, granteeOf, NO_GRANTS, withoutGrantee } from '../../permissions/grant.ts'
import { hasOwningMaker, withSuspended } from '../../permissions/invitation-maker.ts'
import { denial } from '../../permissions/permission.ts'
import type { Permissions } from '../../permissions/permissions.ts'
import { requireNone } from '../../permissions/require.ts'
import { isWho, ownNameOf, RULES } from '../../permissions/who.ts'
import { granting, reading } from '../../policy/requests.ts'
import type { Caller } from '../../types.ts'
import { barredAbove } from './barring.ts'
import type { DocumentAccess, GrantAnswer, GrantRequest, GrantsAnswer } from './types.ts'

export interface GrantEditorOptions extends ServiceParts {
  readonly keys: KeyRing | undefined
}

export class GrantEditor implements DocumentAccess {
  readonly #options: GrantEditorOptions

  constructor(options: GrantEditorOptions) {
    this.#options = options
  }

  async list(caller: Caller, id: string): Promise<GrantsAnswer> {
    await this.#options.gate.require(reading(caller, id, 'http'))
    return this.#options.reader.read(caller, id, async ({ head }) => {
      const suspended = suspendedOf(head)
      const grants = grantListOf(head, this.#options.permissions)
      return { ...stateOf(head, this.#storeId), grants, ...(suspended && { suspended: listOf(suspended) }) }
    })
  }

  async set(caller: Caller, id: string, request: GrantRequest): Promise<GrantAnswer> {
    const { who, role, idempotency } = request
    if (!isWho(who) && !(who === RULES && role === 'none')) {
      throw new ServerError('BODY_INVALID', `${JSON.stringify(who)} is not user:ID, group:NAME, node:NAME, key:ID or *`)
    }
    const authorize = async (): Promise<void> => {
      const { type } = await this.list(caller, id)
      await this.#options.gate.require(granting(caller, id, { type, who, role }))
    }
    const again = async (before: ShortAnswer): Promise<GrantAnswer> => ({ ...before, who, role })
    return this.#options.committer.commitRequest({ caller, id, idempotency, again, authorize }, async (loaded) => {
      this.#requireAllowed(caller, id, request, loaded)
      const { head, doc } = requireExisting(loaded, id, this.#storeId)
      const answer = (next: typeof head): GrantAnswer => ({
        ...stateOf(next, this.#storeId),
        who,
        role: grantedTo(grantsOf(next), who),
      })
      const outcome = { doc, type: stateOf(head, '').type, entries: [], answer }
      const changed = this.#changed(caller, head, request)
      if (isDeepStrictEqual(changed.access, grantsOf(head)) && changed.suspended === undefined) return outcome
      const { nowMs, limits, hooks } = this.#options
      const moment = { nowMs: nowMs(), driftMsMax: limits.clockDriftMsMax }
      const op = { type: 'access', who, role, by: ownNameOf(caller) ?? null }
      return { ...outcome, ...changed, entries: [entryOf(caller, doc, op, moment, () => hooks.withGrant(doc))] }
    })
  }

  #changed(caller: Caller, head: DocumentHead, { who, role }: Grant): Partial<Outcome<never>> {
    const { permissions, keys } = this.#options
    const { tenant, id: document } = head.key
    const before = grantsOf(head) ?? NO_GRANTS
    // A grant stays tied to its rule if its holder sets it, or if it is confirmed after a restore.
    const tied = who === ownNameOf(caller) ? { ...suspendedOf(head), ...before } : suspendedOf(head)
    const access = withGrant(before, { who: tied?.[byRule(who)] === undefined ? who : byRule(who), role })
    const { suspended = suspendedOf(head) } = withoutSuspended(head, { who, role })
    const held = grantedTo({ ...suspendedOf(head), ...before }, who)
    const ended = includesRole(role, held) ? undefined : { who, role: held }
    // Delete the invitations of former owners, so that they stay invalid if their creator regains the role.
    const setting = { permissions, keys, tenant, document, grants: withSuspended(access, suspended ?? undefined) }
    const valid = invitationsOf(head).filter((invitation) => hasOwningMaker(invitation, setting, ended))
    // People who leave by their own choice may return.
    const invitations = ended && who !== ownNameOf(caller) ? barredAbove(valid, { who, role }) : valid
    return {
      access,
      ...(!isDeepStrictEqual(invitations, invitationsOf(head)) && { invitations }),
      ...withoutSuspended(head, { who, role }),
      // Reopening a document reactivates its invitations, so it does not count as a revocation.
      isRevocation: ended !== undefined && includesRole(grantedTo(before, who), role) && suspended !== null,
      audit: entryBy(caller, { event: 'grant', document, who, role }),
    }
  }

  /** Requires the owner role, except when callers give up their own role. */
  #requireAllowed(caller: Caller, id: string, { who, role }: Grant, loaded: LoadedDocument | undefined): void {
    const permission = this.#options.permissions.of(caller, id, grantsOf(loaded?.head))
    const isLeaving = role === 'none' && who === ownNameOf(caller)
    requireNone(denial(permission, isLeaving ? 'reader' : 'owner'))
  }

  get #storeId(): string {
    return this.#options.store.identity.storeId
  }
}

export function listOf(grants: Grants): Grant[] {
  return [...new Set(Object.keys(grants).map(granteeOf))].map((who) => ({ who, role: grantedTo(grants, who) }))
}

export function grantListOf(head: DocumentHead, permissions: Permissions): Grant[] {
  return listOf(permissions.inForce(head.key, grantsOf(head) ?? NO_GRANTS)).filter(({ who }) => who !== RULES)
}

/** Removes the suspended role that a grant replaces. Removing the last one reopens the document. */
export function withoutSuspended(head: DocumentHead, { who, role }: Grant): Pick<Outcome<never>, 'suspended'> {
  const suspended = suspendedOf(head)
  if (suspended === undefined) return {}
  const others = withoutGrantee(suspended, who)
  if (role === 'none' && Object.keys(others).length === Object.keys(suspended).length) return {}
  return { suspended: Object.keys(others).length > 0 ? others : null }
}

const LAST_OWNER = { title: 'The document would have no owner', advice: 'Make somebody else an owner first.' }

const GRANTS_MAX = 1_000

/** Returns a document's grants with those of one grantee replaced. Throws `PRECONDITION_FAILED` or `LIMIT_EXCEEDED`. */
export function withGrant(before: Grants, { who: key, role }: Grant): Grants {
  const who = granteeOf(key)
  const others = withoutGrantee(before, who)
  const after: Grants = role === 'none' ? others : { ...others, [key]: role }
  if (hasOwner(before) && !hasOwner(after)) {
    throw new ServerError(
      'PRECONDITION_FAILED',
      `${who} is the last owner of this document and cannot be removed or demoted`,
      { words: LAST_OWNER },
    )
  }
  return withinLimit(after)
}

/** Throws `LIMIT_EXCEEDED`. */
export function withinLimit(grants: Grants): Grants {
  if (Object.keys(grants).length <= GRANTS_MAX) return grants
  throw new ServerError('LIMIT_EXCEEDED', `a document can grant at most ${GRANTS_MAX} roles; use a group instead`)
}

const hasOwner = (grants: Grants): boolean => Object.values<Role>(grants).includes('owner')
