/** Names in grants and rules: `user:ID`, `group:NAME`, `node:NAME`, `key:ID`, or `*` for everybody in the tenant. */
import { isUsableText } from '@joinery/http'
import type { Principal } from '@joinery/sync'

export const EVERYBODY = '*'

/** A reserved grantee name. Granting it `none` suspends the roles that tenant rules give in that document. */
export const RULES = 'rules'

/** The maximum length of an id, which matches the limit for user ids in tokens. */
const ID_BYTES_MAX = 255

export function isWho(text: string): boolean {
  const [, id] = /^(?:user|group|node|key):(.*)$/su.exec(text) ?? []
  return text === EVERYBODY || (id !== undefined && isUsableText(id, ID_BYTES_MAX))
}

/** Whether a name identifies a single person, device or key. */
export function isPerson(text: string): boolean {
  return isWho(text) && text !== EVERYBODY && !text.startsWith('group:')
}

/** Returns all names by which grants and rules can refer to a principal. */
export function namesOf({ subject, groups = [], key }: Principal): readonly string[] {
  return [
    ...(subject === undefined ? [] : [subject]),
    ...(key === undefined ? [] : [`key:${key}`]),
    ...groups.map((group) => `group:${group}`),
    EVERYBODY,
  ]
}

/** Whether a principal has its own identity or role. Plain keys and keyless clients act for the whole tenant. */
export function isDescribed({ subject, groups, role }: Principal): boolean {
  return subject !== undefined || groups !== undefined || role !== undefined
}

/** Whether a principal is an API key whose role is also its maximum. The role `none` leaves it to grants and rules. */
export function hasFixedRole({ key, role = 'none' }: Principal): boolean {
  return key !== undefined && role !== 'none'
}

/** Returns the names whose grants and rules can raise a principal's role. `*` never raises that of a key or token. */
export function raisingNamesOf(principal: Principal): readonly string[] {
  if (hasFixedRole(principal)) return []
  return namesOf(principal).filter((who) => who !== EVERYBODY || principal.role === undefined)
}

/** Returns the name used for a principal's individual grants, or undefined if it acts for the tenant. */
export function ownNameOf(principal: Principal): string | undefined {
  const { subject, key } = principal
  return subject ?? (key !== undefined && isDescribed(principal) ? `key:${key}` : undefined)
}
