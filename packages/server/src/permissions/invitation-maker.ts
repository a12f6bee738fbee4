/**
 * An invitation is valid only while its creator owns the document. Earlier releases recorded only the creator's name,
 * so roles from groups or tokens cannot be checked. Such invitations stay valid until the creator loses a role.
 */
import { includesRole, type Principal } from '@joinery/sync'
import type { KeyRing } from '../keys.ts'
import type { Grants } from './grant.ts'
import { byRule, type Grant, type Invitation, type InvitationMaker } from './grant.ts'
import type { Permissions } from './permissions.ts'
import { EVERYBODY, isDescribed, ownNameOf, RULES } from './who.ts'

/** A document, and the data needed to determine the roles in it. */
export interface Setting {
  readonly permissions: Permissions
  readonly keys: KeyRing | undefined
  readonly tenant: string
  readonly document: string
  readonly grants: Grants | undefined
}

/** Returns the grants that invitation creators are checked against. Suspended grants are included. */
export function withSuspended(grants: Grants | undefined, suspended: Grants | undefined): Grants | undefined {
  if (suspended === undefined) return grants
  const { [RULES]: _, ...all } = { ...suspended, ...grants }
  return all
}

/** Returns the parts of a caller's credential that may make it an owner, to store with an invitation. */
export function makerOf(caller: Principal, { permissions, tenant, document, grants }: Setting): InvitationMaker {
  const { key, role, groups = [] } = caller
  const name = ownNameOf(caller)
  const needed = name !== undefined && grants?.[byRule(name)] === 'owner' ? 'writer' : 'owner'
  const owns = (group: string): boolean =>
    includesRole(permissions.of({ tenant, node: '', groups: [group] }, document, grants).role, needed)
  return { key, role, groups: isDescribed(caller) ? groups.filter(owns) : undefined }
}

/** Whether an invitation's creator is still an owner. `ended` is a grant that was just removed or lowered. */
export function hasOwningMaker(invitation: Invitation, setting: Setting, ended?: Grant): boolean {
  const { permissions, keys, tenant, document, grants } = setting
  const { by, maker } = invitation
  const isKey = by?.startsWith('key:') === true
  const { key = isKey ? by?.slice('key:'.length) : undefined, role, groups = by === undefined ? by : [] } = maker ?? {}
  const stored = key === undefined ? undefined : keys?.list(tenant).find(({ id }) => id === key)
  if (stored !== undefined && !keys?.admits(key)) return false
  if (maker === undefined && !concernsMaker(ended, invitation)) return true
  const ownRole = role ?? stored?.role
  const principal: Principal = {
    tenant,
    node: '',
    ...(by !== undefined && !isKey && { subject: by }),
    ...(key !== undefined && { key }),
    ...(ownRole !== undefined && { role: ownRole }),
    ...(groups !== undefined && { groups }),
  }
  return permissions.of(principal, document, grants).role === 'owner'
}

function concernsMaker(ended: Grant | undefined, { by }: Invitation): boolean {
  return ended !== undefined && (ended.who === by || (ended.who === EVERYBODY && ended.role === 'owner'))
}
