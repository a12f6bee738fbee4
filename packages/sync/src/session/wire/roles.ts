/** Document roles from weakest to strongest. Each includes the permissions of those before it. */
export const roles = ['none', 'reader', 'commenter', 'writer', 'owner'] as const

/** A level of access to a document. Each role includes those before it in `roles`. */
export type Role = (typeof roles)[number]

/** Overrides the role's write permission for one root field. */
export interface FieldAccess {
  /** The field's key in the schema. */
  readonly name: string
  /** Whether the client may change the field. */
  readonly mayWrite: boolean
}

/** A client's permissions in a document. */
export interface AccessState {
  /** The user's effective role in the document. */
  readonly role: Role
  /** The root fields that have their own write permission. */
  readonly fields: readonly FieldAccess[]
  /** A human-readable explanation of where the role comes from. */
  readonly reason: string
  /** A human-readable notice, present while the client has changes that the server has lost. */
  readonly lacking?: string | undefined
}

/** Returns whether `role` is at least as strong as `needed`. */
export function includesRole(role: Role, needed: Role): boolean {
  return roles.indexOf(role) >= roles.indexOf(needed)
}

/** Returns the strongest of the roles, or `none` if there are none. */
export function strongestRole(all: Iterable<Role>): Role {
  let strongest: Role = 'none'
  for (const role of all) if (includesRole(role, strongest)) strongest = role
  return strongest
}

/** The access state used when there is no access control. */
export const everythingAllowed: AccessState = { role: 'owner', fields: [], reason: '' }
