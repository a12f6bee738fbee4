/**
 * An owner can confirm a share before the person has keys. The last entry of the key log lists such shares, so the
 * server can neither invent one nor bring back one that was completed or withdrawn.
 */
import { arrayOf, isText, oneOf, optional, shape } from '../crypto/shapes.ts'
import { openJson, sealJson } from '../crypto/symmetric.ts'
import type { Member } from './key-log.ts'
import type { Membership } from './membership.ts'

export interface PendingShare extends Pick<Member, 'role' | 'history' | 'granted'> {
  readonly who: string
  /** The member id of the owner who confirmed it. Only their devices complete it, since they know their contacts. */
  readonly by: string
  readonly fingerprint?: string | undefined
}

const isShares = arrayOf(
  shape({
    who: isText,
    by: isText,
    role: oneOf('reader', 'writer', 'owner'),
    history: oneOf(true, false),
    fingerprint: optional(isText),
  }),
)

export function pendingSharesOf({ head, held }: Membership): readonly PendingShare[] {
  const [key, sealed] = [head && held.byEpoch.get(head.entry.epoch), head?.entry.pending]
  return (key && typeof sealed === 'string' && openJson<PendingShare[]>(key, 'pending', sealed, isShares)) || []
}

/** Returns the field `pending` of an entry. A share ends with the ownership of the member who confirmed it. */
export function sealPendingShares(
  key: Uint8Array,
  shares: readonly PendingShare[],
  members: readonly Member[],
): string | undefined {
  const valid = shares.filter(({ by }) => members.some(({ id, role }) => id === by && role === 'owner'))
  return valid.length > 0 ? sealJson(key, 'pending', valid) : undefined
}
