/**
 * Closes a document (suspends its grants) when a restore may have rolled back its roles. Devices can resend lost
 * content but not lost role changes, so the client that resends the content keeps at most its current role.
 */
import { includesRole, type Principal } from '@joinery/sync'
import type { Grants } from './grant.ts'
import { byRule } from './grant.ts'
import type { Permission } from './permission.ts'
import { EVERYBODY, ownNameOf, RULES } from './who.ts'

export interface Closed {
  /** The grants that remain. */
  readonly access: Grants
  /** The grants that take effect again only when an owner confirms them. */
  readonly suspended: Grants
}

/** Which kinds of permissions may have changed since the backup. */
export interface Doubts {
  readonly grants: boolean
  readonly rules: boolean
}

/** The client that resends the lost content, and its role in the document. */
export interface Sender extends Pick<Permission, 'role' | 'source'> {
  readonly principal: Principal
  /** Whether the sender's device is among the authors of the document. */
  readonly hasWritten: boolean
}

type Before = { readonly [Part in keyof Closed]: Grants | undefined }

/** @param sender undefined if it keeps no role. */
export function closed(before: Before, doubts: Doubts, sender: Sender | undefined): Closed {
  const rules: Grants = doubts.rules || before.access?.[RULES] !== undefined ? { [RULES]: 'none' } : {}
  const keepsRole = sender?.source.by === 'grant' && before.access !== undefined
  const own = sender === undefined ? {} : grantsOfSender(sender)
  const kept = doubts.grants ? own : { ...before.access, ...(!keepsRole && own) }
  const others = Object.entries({ ...before.suspended, ...before.access }).filter(([who]) => !Object.hasOwn(kept, who))
  return { access: { ...kept, ...rules }, suspended: { ...Object.fromEntries(others), ...rules } }
}

/** Returns the grant that the sender keeps. None is needed if its role comes from its credential. */
function grantsOfSender({ principal, role, source, hasWritten }: Sender): Grants {
  if (source.by === 'tenant' || source.by === 'credential') return {}
  const named = source.by === 'rule' ? source.rule.who : source.by === 'grant' ? source.who : EVERYBODY
  const own = ownNameOf(principal)
  const name = own !== undefined && 'rule' in source ? byRule(own) : own
  if (named !== EVERYBODY) return { [name ?? named]: role }
  return name === undefined ? {} : { [name]: hasWritten && includesRole(role, 'writer') ? 'writer' : 'reader' }
}
