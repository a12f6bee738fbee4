/** Lists the differences between the grants and the key log that only an owner can settle. No I/O. */
import { includesRole } from '@joinery/sync/internal/device'
import { isPerson } from '../identity/directory.ts'
import { pendingSharesOf } from '../keys/pending-shares.ts'
import { UNKNOWN_GRANTS } from './grants.ts'
import { grantOf, type Situation, weaker } from './plan.ts'
import type { DocumentMember, UngrantedMember, WaitingPerson } from './types.ts'

type Findings = Pick<DocumentMember, 'identityChanged' | 'isSuspended'>

export interface Review {
  readonly waiting: readonly WaitingPerson[]
  readonly ungranted: readonly UngrantedMember[]
  /** What the status adds to the members, by name. */
  readonly findings: ReadonlyMap<string, Findings>
}

export const EMPTY_REVIEW: Review = { waiting: [], ungranted: [], findings: new Map() }

/** @param self this person, who is not among the members of a document without a key log. */
export function reviewOf(
  { membership, grants, identities: { doubtful } }: Situation,
  self: string | undefined,
): Review {
  const pending = new Map(pendingSharesOf(membership).map((share) => [share.who, share]))
  const members = new Map(membership.head?.members.map(({ id, role }) => [membership.names.get(id) ?? '', role]))
  const findings = new Map<string, Findings>()
  for (const who of members.keys()) {
    const isSuspended = grants.suspended.includes(who)
    findings.set(who, { identityChanged: doubtful.has(who), ...(isSuspended && { isSuspended }) })
  }
  if (grants === UNKNOWN_GRANTS) return { ...EMPTY_REVIEW, findings }
  const [waiting, ungranted]: [WaitingPerson[], UngrantedMember[]] = [[], []]
  for (const who of new Set([...grants.roles.keys(), ...pending.keys(), ...members.keys()])) {
    if (who === self || !isPerson(who)) continue
    const [granted, held, share] = [weaker('owner', grantOf(grants, who)), members.get(who), pending.get(who)]
    if (share) {
      const role = weaker(share.role, grantOf(grants, who))
      waiting.push({ who, role: role ?? share.role, needs: role && !doubtful.has(who) ? 'keys' : 'confirmation' })
    } else if (granted && !includesRole(held ?? 'none', granted)) {
      waiting.push({ who, role: granted, needs: 'confirmation' })
    } else if (held !== granted && !grants.suspended.includes(who)) ungranted.push({ who, granted: granted ?? 'none' })
  }
  return { waiting, ungranted, findings }
}
