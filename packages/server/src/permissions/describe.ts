/** Describes permissions in words, and in the form that is sent to clients. */
import { truncate } from '@joinery/core/internal'
import { type AccessState, includesRole } from '@joinery/sync'
import type { Permission, PermissionSource } from './permission.ts'

/** The maximum length of a reason in UTF-16 code units, so that it fits the frame's 512-byte limit. */
const REASON_UNITS_MAX = 160

/** Returns the access state to send to a client, or undefined if its access is unrestricted. */
export function stateOf({ role, fields, source }: Permission): AccessState | undefined {
  if (source.by === 'default' || source.by === 'tenant') return undefined
  const isWriter = includesRole(role, 'writer')
  const others = [...fields]
    .map(([name, needed]) => ({ name, mayWrite: includesRole(role, needed) }))
    .filter(({ mayWrite }) => mayWrite !== isWriter)
  return { role, fields: others, reason: truncate(describeSource(source), REASON_UNITS_MAX) }
}

export function describeSource(source: PermissionSource): string {
  switch (source.by) {
    case 'default':
      return 'the document does not exist, and the tenant has no rules'
    case 'tenant':
      return 'the key acts for the whole tenant'
    case 'credential':
      return 'the key or token has this role'
    case 'grant':
      return `the document grants it to ${source.who}${source.rule ? `, while the rule for ${source.rule.documents} lasts` : ''}`
    case 'rule':
      return `a rule for ${source.rule.documents} gives it to ${source.rule.who}`
    case 'nobody':
      return 'neither the document nor a rule grants a role'
    case 'scope':
      return 'the document is outside the scope of the key'
  }
}
