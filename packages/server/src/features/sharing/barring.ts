/** Keeps a person whose role an owner has lowered from regaining it with a link that they may already have. */
import { includesRole } from '@joinery/sync'
import type { Grant, Invitation } from '../../permissions/grant.ts'
import { sha256 } from '../../sha256.ts'

/** An invitation that would bar more people is withdrawn. */
const BARRED_MAX = 100
const MARK_UNITS = 11

/** A hash, so that the name of a removed person is not kept. */
const markOf = ({ hash }: Invitation, who: string): string => sha256('base64url', hash, who).slice(0, MARK_UNITS)

export const isBarred = (invitation: Invitation, who: string): boolean =>
  invitation.barred?.includes(markOf(invitation, who)) === true

/** Bars the grantee from the invitations that offer more than the grant. */
export function barredAbove(invitations: readonly Invitation[], { who, role }: Grant): Invitation[] {
  return invitations.flatMap((invitation) => {
    if (includesRole(role, invitation.role) || isBarred(invitation, who)) return [invitation]
    const barred = [...(invitation.barred ?? []), markOf(invitation, who)]
    return barred.length > BARRED_MAX ? [] : [{ ...invitation, barred }]
  })
}
