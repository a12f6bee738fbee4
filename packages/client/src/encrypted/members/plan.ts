/**
 * Plans the entry that brings a key log in line with the grants. Access shrinks as the grants say, but grows only by an
 * owner's confirmation. No I/O.
 */
import type { Role } from '@joinery/sync'
import { includesRole } from '@joinery/sync/internal/device'
import type { Identity } from '../identity/identity-log.ts'
import type { Member } from '../keys/key-log.ts'
import type { Membership } from '../keys/membership.ts'
import { type MemberChange, memberOf, type NamedMember, newMemberId } from '../keys/next-entry.ts'
import { type PendingShare, pendingSharesOf } from '../keys/pending-shares.ts'
import type { Grants } from './grants.ts'
import type { Identities } from './identities.ts'
import type { MemberRole } from './types.ts'

/** What the owner has just asked for. */
export type Confirmation = { readonly who: string; readonly role: 'none' } | Share

interface Share {
  readonly who: string
  readonly role: MemberRole
  readonly history?: boolean | undefined
  readonly fingerprint?: string | undefined
  /** The identity that the owner has accepted. Without one, the share stays pending. */
  readonly identity: Identity | undefined
}

export interface Situation {
  readonly membership: Membership
  readonly grants: Grants
  readonly identities: Identities
  readonly confirmation?: Confirmation | undefined
  readonly membersMax: number
}

export interface Plan {
  /** Undefined if the key log is in line. */
  readonly change: MemberChange | undefined
  /** The people whose right to write the change ends. */
  readonly stopped: readonly string[]
}

export function planMembers(situation: Situation): Plan {
  const { membership, confirmation } = situation
  const [set, remove, stopped]: [NamedMember[], string[], string[]] = [[], [], []]
  for (const member of membership.head?.members ?? []) {
    const who = membership.names.get(member.id) ?? ''
    const next = nextMember({ ...member, who }, situation)
    if (next === undefined) remove.push(member.id)
    else if (differs(next, member) || situation.identities.trusted.has(who)) set.push(next)
    if (member.role !== 'reader' && (next?.role ?? 'reader') === 'reader') stopped.push(who)
  }
  const isNew = confirmation !== undefined && !membership.memberNamed(confirmation.who)
  // Another owner may just have added the person, in an entry that has not arrived yet.
  if (isNew && confirmation.role === 'none' && membership.head) stopped.push(confirmation.who)
  const { joining, pending } = planShares(situation)
  // A key is retired by a later entry than the one that replaces it, which arrives after the edits made with it.
  const retired = membership.replaced
  const isSame = set.length + remove.length + joining.length + retired.length === 0
  const isInLine = isSame && JSON.stringify(pending) === JSON.stringify(pendingSharesOf(membership))
  const change = {
    set: [...set, ...unrecordedSelf(set, situation), ...joining],
    remove,
    pending,
    ...(retired.length > 0 && { retired }),
  }
  return { change: isInLine ? undefined : change, stopped }
}

/** A first entry precedes the creator's grant. The next one records it, so that others can tell if it is revoked. */
function unrecordedSelf(set: readonly Member[], situation: Situation): NamedMember[] {
  const { self, names } = situation.membership
  const next = self && nextMember({ ...self, who: names.get(self.id) ?? '' }, situation)
  return next && next.granted !== self.granted && !set.some(({ id }) => id === self.id) ? [next] : []
}

/** Returns a present member as they should be, or undefined if they should be removed. */
function nextMember(member: NamedMember, situation: Situation): NamedMember | undefined {
  const { grants, identities, confirmation } = situation
  const { who, id } = member
  if (confirmation?.who === who) {
    if (confirmation.role === 'none') return undefined
    const next = { id, role: confirmation.role, history: member.history || confirmation.history === true }
    return { ...(confirmation.identity ? memberOf(confirmation.identity, next) : member), granted: grants.period }
  }
  const role = weaker(member.role, grants.lowered.get(who) ?? member.role)
  if (role === undefined) return undefined
  const identity = identities.trusted.get(who)
  const granted = includesRole(grantOf(grants, who), role) ? grants.period : member.granted
  return { ...(identity ? memberOf(identity, member) : member), role, granted }
}

/** Divides the confirmed shares into those that can be completed and those that stay pending. */
function planShares(situation: Situation): { joining: NamedMember[]; pending: PendingShare[] } {
  const { membership, grants, identities, confirmation, membersMax } = situation
  const [joining, pending]: [NamedMember[], PendingShare[]] = [[], []]
  const join = (identity: Identity, { role, history }: Pick<Member, 'role' | 'history'>): void => {
    // Somebody who returns gets their former id, which makes their unsent edits valid again.
    const id = membership.idOf(identity.who) ?? newMemberId()
    joining.push({ ...memberOf(identity, { id, role, history }), granted: grants.period })
  }
  if (confirmation && confirmation.role !== 'none' && !membership.memberNamed(confirmation.who)) {
    const { who, role, history = true, fingerprint, identity } = confirmation
    if (identity) join(identity, { role, history })
    else pending.push({ who, role, history, fingerprint, by: membership.self?.id ?? '', granted: grants.period })
  }
  for (const share of pendingSharesOf(membership)) {
    if (share.who === confirmation?.who || membership.memberNamed(share.who)) continue
    const [role, identity] = [weaker(share.role, grantOf(grants, share.who)), identities.trusted.get(share.who)]
    const hasRoom = (membership.head?.members.length ?? 0) + joining.length < membersMax
    const isRevoked = role === undefined && grants.period !== undefined && share.granted === grants.period
    if (role && identity && hasRoom) join(identity, { role, history: share.history })
    else if (!isRevoked) pending.push(share)
  }
  return { joining, pending }
}

export const grantOf = ({ roles }: Grants, who: string): Role => roles.get(who) ?? 'none'

/** Returns the highest role of a member that both roles include. A commenter only reads. */
export function weaker(role: MemberRole, limit: Role): MemberRole | undefined {
  if (includesRole(limit, role)) return role
  return limit === 'none' ? undefined : limit === 'commenter' ? 'reader' : limit
}

function differs(a: Member, b: Member): boolean {
  return a.role !== b.role || a.sign !== b.sign || a.history !== b.history
}
