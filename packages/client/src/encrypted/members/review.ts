/** Lists the differences between the grants and the key log that only an owner can settle. No I/O. */
import { includesRole } from '@joinery/sync/internal/device'
import { isPerson } from '../identity/directory.ts'
import { pendingSharesOf } from '../keys/pending-shares.ts'
import { UNKNOWN_GRANTS } from './grants.ts'
import { grantOf, type Situation, weaker } from './plan.ts'
import type { UngrantedMember, WaitingPerson } from './types.ts'

export interface Review {
  readonly waiting: readonly WaitingPerson[]
  readonly ungranted: readonly UngrantedMember[]
  /** The people for whom the server shows another identity than the expected one. */
  readonly doubtful: ReadonlySet<string>
}

export const EMPTY_REVIEW: Review = { waiting: [], ungranted: [], doubtful: new Set() }

/** @param self this person, who is not among the members of a document without a key log. */
export function reviewOf(
  { membership, grants, identities: { doubtful } }: Situation,
  self: string | undefined,
): Review {
  if (grants === UNKNOWN_GRANTS) return { ...EMPTY_REVIEW, doubtful }
  const pending = new Map(pendingSharesOf(membership).map((share) => [share.who, share]))
  const members = new Map(membership.head?.members.map(({ id, role }) => [membership.names.get(id) ?? '', role]))
  const [waiting, ungranted]: [WaitingPerson[], UngrantedMember[]] = [[], []]
  for (const who of new Set([...grants.roles.keys(), ...pending.keys(), ...members.keys()])) {
    if (who === self || !isPerson(who)) continue
    const [granted, held, share] = [weaker('owner', grantOf(grants, who)), members.get(who), pending.get(who)]
    if (share) {
      const role = weaker(share.role, grantOf(grants, who))
      waiting.push({ who, role: role ?? share.role, needs: role && !doubtful.has(who) ? 'keys' : 'confirmation' })
    } else if (granted && !includesRole(held ?? 'none', granted)) {
      waiting.push({ who, role: granted, needs: 'confirmation' })
    } else if (held !== granted) ungranted.push({ who, granted: granted ?? 'none' })
  }
  return { waiting, ungranted, doubtful }
}
