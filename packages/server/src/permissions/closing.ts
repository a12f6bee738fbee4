/**
 * Closes a document whose roles a restore may have rolled back. Devices bring back content, but not roles, so the
 * sender keeps at most the role that it has at that moment.
 */
import type { Principal } from '@joinery/sync'
import type { Permission } from './permission.ts'
import type { Grants } from './permissions.ts'
import { EVERYBODY, ownNameOf, RULES } from './who.ts'

export interface Closed {
  /** The grants that remain. */
  readonly access: Grants
  /** The grants that count again only when an owner confirms them. */
  readonly suspended: Grants
}

/** What may have changed since the backup. */
export interface Doubts {
  readonly grants: boolean
  readonly rules: boolean
}

/** Who brings the document back, with the role that they have in it. */
export interface Sender extends Pick<Permission, 'role' | 'source'> {
  readonly principal: Principal
  /** Whether the sender's device is among the authors of the document. */
  readonly hasWritten: boolean
}

type Before = { readonly [Part in keyof Closed]: Grants | undefined }

export function closed(before: Before, doubts: Doubts, sender: Sender): Closed {
  const rules: Grants = doubts.rules || before.access?.[RULES] !== undefined ? { [RULES]: 'none' } : {}
  const keepsRole = sender.source.by === 'grant' && before.access !== undefined
  const kept = doubts.grants ? grantsOfSender(sender) : { ...before.access, ...(!keepsRole && grantsOfSender(sender)) }
  const others = Object.entries({ ...before.suspended, ...before.access }).filter(([who]) => !Object.hasOwn(kept, who))
  return { access: { ...kept, ...rules }, suspended: { ...Object.fromEntries(others), ...rules } }
}

/** Roles of credentials need no grant. */
function grantsOfSender({ principal, role, source, hasWritten }: Sender): Grants {
  if (source.by === 'tenant' || source.by === 'credential') return {}
  const named = source.by === 'rule' ? source.rule.who : source.by === 'grant' ? source.who : EVERYBODY
  const name = ownNameOf(principal)
  if (named !== EVERYBODY) return { [name ?? named]: role }
  return name === undefined ? {} : { [name]: hasWritten ? 'writer' : 'reader' }
}
