/**
 * Any member can sign an entry that makes them an owner, and the server could store it without a grant. So a device
 * follows such an entry only when its person has confirmed it.
 */
import { fingerprintOf } from '../crypto/codes.ts'
import type { Contact } from '../types.ts'
import { chainOf, type LogNode } from './key-log.ts'
import { Membership } from './membership.ts'

export interface Takeover {
  readonly node: LogNode
  /** The membership as of the preceding entry. */
  readonly before: Membership
  readonly by: Contact
}

export const isTakeover = ({ signer }: LogNode): boolean => signer.role !== 'owner'

/**
 * Returns the first takeover that the person has yet to confirm. Later members accept an invitation instead.
 * @param pinned the hash of the last entry that this device has accepted.
 */
export function unconfirmedTakeover(membership: Membership, pinned: string | undefined): Takeover | undefined {
  const { held, chain } = membership
  if (!chain.some(isTakeover)) return undefined
  // A signature confirms what precedes it. A device that knew the log insists on the key that no removed device has.
  const signs = (pinned === undefined ? held.pairs : held.pairs.slice(-1)).map(({ sign }) => sign)
  const confirmed = chain.findLastIndex(({ hash, signer }) => hash === pinned || signs.includes(signer.sign))
  const wasMember = ({ parent }: LogNode): boolean =>
    chainOf(parent).some(({ entry }) => entry.set.some((member) => membership.pairOf(member)))
  const node = chain.slice(confirmed + 1).find((each) => isTakeover(each) && wasMember(each))
  if (node === undefined) return undefined
  // The entry itself could give its signer another name.
  const before = new Membership(held, node.parent)
  const { id, identity } = node.signer
  return { node, before, by: { who: before.names.get(id) ?? '', fingerprint: fingerprintOf(identity) } }
}
