/** What a principal may do in one document, and why. */
import { includesRole, type Role } from '@joinery/sync'
import type { TenantRule } from './tenant-rules.ts'

/** Where a role comes from. */
export type PermissionSource =
  /** Anybody may create the document: it does not exist, there are no rules, and the credential has no role. */
  | { readonly by: 'default' }
  /** The principal acts for the whole tenant. */
  | { readonly by: 'tenant' }
  /** The role of the key or token. */
  | { readonly by: 'credential' }
  /** With `rule`, the grant lasts only as long as that rule, or another that gives as much. */
  | { readonly by: 'grant'; readonly who: string; readonly rule?: TenantRule }
  | { readonly by: 'rule'; readonly rule: TenantRule }
  /** No rule or grant names this principal. */
  | { readonly by: 'nobody' }
  /** The document is outside the key's scope. */
  | { readonly by: 'scope' }

export interface Permission {
  readonly role: Role
  /** The role required to change each root field that a rule mentions. Other fields require `writer`. */
  readonly fields: ReadonlyMap<string, Role>
  readonly source: PermissionSource
}

const NO_FIELDS: ReadonlyMap<string, Role> = new Map()

export const EVERYTHING: Permission = { role: 'owner', fields: NO_FIELDS, source: { by: 'tenant' } }
export const BY_DEFAULT: Permission = { ...EVERYTHING, source: { by: 'default' } }
export const OUT_OF_SCOPE: Permission = { role: 'none', fields: NO_FIELDS, source: { by: 'scope' } }

/** Whether every field is writable, so that the fields of a change need not be checked. */
export function isUnlimited({ role, fields }: Permission): boolean {
  return role === 'owner' || (role === 'writer' && fields.size === 0)
}

/** Returns the reason why these root fields may not be changed, or undefined if they may. */
export function writeDenial({ role, fields }: Permission, changed: readonly string[] | 'all'): string | undefined {
  if (changed === 'all') {
    const needed = [...fields].find(([, need]) => !includesRole(role, need))
    if (needed !== undefined) return fieldDenial(role, ...needed)
    return includesRole(role, 'writer') ? undefined : roleDenial(role, 'writer')
  }
  for (const name of changed) {
    const needed = fields.get(name)
    if (!includesRole(role, needed ?? 'writer')) {
      return needed === undefined ? roleDenial(role, 'writer') : fieldDenial(role, name, needed)
    }
  }
  return changed.length > 0 || includesRole(role, 'commenter') ? undefined : roleDenial(role, 'writer')
}

/** Like `writeDenial`, for suggestions: a commenter may make them in any field for which no rule requires more. */
export function suggestionDenial(permission: Permission, changed: readonly string[]): string | undefined {
  const ruled = changed.filter((name) => permission.fields.has(name))
  return denial(permission, 'commenter') ?? writeDenial(permission, ruled)
}

/** Returns the reason for denying an action that requires the role `needed`, or undefined if it is allowed. */
export function denial({ role }: Permission, needed: Role): string | undefined {
  return includesRole(role, needed) ? undefined : roleDenial(role, needed)
}

function roleDenial(role: Role, needed: Role): string {
  return role === 'none' ? 'no access to this document' : `this needs the role ${needed}, and you are ${role}`
}

function fieldDenial(role: Role, field: string, needed: Role): string {
  return `the field ${JSON.stringify(field)} requires the role ${needed}, but your role is ${role}`
}
