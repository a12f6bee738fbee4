/** Creates the key log entry for a change of members. */
import { concatBytes, randomBytes } from '@noble/hashes/utils.js'
import { toText } from '../crypto/base64url.ts'
import { type KeyPair, wrap } from '../crypto/key-pair.ts'
import { signRecord } from '../crypto/signed.ts'
import { KEY_BYTES, label, sealJson } from '../crypto/symmetric.ts'
import type { Identity, Wrap } from '../identity/identity-log.ts'
import { epochOf, wrapInfo } from './document-keys.ts'
import { endorsementOf } from './endorsement.ts'
import { dropsKey, type KeyEntry, type Member, membersAfter } from './key-log.ts'
import type { Membership } from './membership.ts'
import { type PendingShare, pendingSharesOf, sealPendingShares } from './pending-shares.ts'

const MEMBER_ID_BYTES = 9

export interface NamedMember extends Member {
  readonly who: string
}

export interface MemberChange extends Partial<Pick<KeyEntry, 'remove' | 'kept' | 'retired' | 'overrides'>> {
  readonly set?: readonly NamedMember[]
  /** Defaults to those of the preceding entry. */
  readonly pending?: readonly PendingShare[]
  readonly takeover?: true
}

export async function nextKeyEntry(
  now: Membership,
  {
    set: named = [],
    remove = [],
    kept = [],
    retired,
    overrides = [],
    pending = pendingSharesOf(now),
    takeover,
  }: MemberChange,
  signer: { readonly id: string; readonly pair: KeyPair },
): Promise<string> {
  const { held, head, chain, names, sealer, outside } = now
  const previous = head?.hash ?? ''
  const set = named.map(({ who: _, ...member }) => member)
  const members = membersAfter(head, { set, remove })
  const joining = set.filter((member) => !head?.members.some((known) => hasSameKeys(known, member)))
  const isUnfit = !head || now.needsRenewal || outside.has(head.entry.epoch)
  const rotates = isUnfit || overrides.length > 0 || dropsKey(head, members) || joining.some(({ history }) => !history)
  // The creator's derived key becomes the first epoch, so the content needs no snapshot, and the key no wrap.
  const isFounding = !head && members.length === 1 && sealer !== undefined
  const key = (rotates && !isFounding) || !sealer ? randomBytes(KEY_BYTES) : sealer.key

  const unshared = head ? [] : held.own.map(({ epoch, pair }) => ({ epoch, sign: pair.sign }))
  const epochs = [...unshared, ...chain.flatMap(({ entry }) => [...entry.private, entry])].map(({ epoch }) => epoch)
  const shared = epochs.filter((epoch) => !outside.has(epoch))
  const allKeys = concatBytes(key, ...[...new Set(shared)].flatMap((epoch) => held.byEpoch.get(epoch) ?? []))
  const info = wrapInfo(held.document, previous, signer.pair.sign)
  const wraps: Wrap[] = []
  for (const member of isFounding ? [] : rotates ? members : joining) {
    wraps.push({
      to: member.id,
      data: await wrap(member.history && joining.includes(member) ? allKeys : key, member, info),
    })
  }

  const whoIs = (id: string) => named.find((member) => member.id === id)?.who ?? names.get(id) ?? ''
  const sealedNames = sealJson(
    key,
    'names',
    (rotates ? members : set).map(({ id }) => ({ id, who: whoIs(id) })),
  )
  const change = {
    previous,
    by: signer.id,
    set,
    remove,
    kept,
    retired,
    overrides,
    takeover,
    pending: sealPendingShares(key, pending, members),
  }
  const entry: KeyEntry = { ...change, epoch: epochOf(key), names: sealedNames, wraps, private: unshared }
  const endorsement = signer.pair === held.pairs.at(-1) ? undefined : endorsementOf(held, entry)
  return signRecord(signer.pair, label('key log', held.document), { ...entry, endorsement })
}

/** A newer key of the same identity opens everything that the older ones did. */
function hasSameKeys(a: Member, b: Member): boolean {
  return a.id === b.id && a.identity === b.identity && a.history === b.history
}

export function newMemberId(): string {
  return toText(randomBytes(MEMBER_ID_BYTES))
}

export function memberOf(
  { who, root, key }: Identity,
  { id, role, history }: Pick<Member, 'id' | 'role' | 'history'>,
): NamedMember {
  return { id, role, history, who, identity: root, sign: key.sign, kem: key.kem }
}
