import type { AccessState } from './frames.ts'

/** Document roles from weakest to strongest. Each includes the permissions of those before it. */
export const roles = ['none', 'reader', 'commenter', 'writer', 'owner'] as const

export type Role = (typeof roles)[number]

export function includesRole(role: Role, needed: Role): boolean {
  return roles.indexOf(role) >= roles.indexOf(needed)
}

export function strongestRole(all: Iterable<Role>): Role {
  let strongest: Role = 'none'
  for (const role of all) if (includesRole(role, strongest)) strongest = role
  return strongest
}

/** The access state used when there is no access control. */
export const everythingAllowed: AccessState = { role: 'owner', fields: [], reason: '' }
