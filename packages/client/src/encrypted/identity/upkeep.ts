/**
 * The entries that a device adds without being asked. They are ordinary entries on the server's branch, so a reader
 * needs no rule for merging.
 */
import type { KeyPair } from '../crypto/key-pair.ts'
import { lostRemovals } from './branches.ts'
import { type Identity, type IdentityChange, includesKey, stepsOf } from './identity-log.ts'
import { type Author, nextIdentityEntry, signEntry } from './next-entry.ts'

/** The current identity on the device and on the server. The branches are the same or mergeable. */
interface Branches {
  readonly ours: Identity
  readonly theirs: Identity
  /** Whether the device has keys of another identity. */
  readonly hasOtherKeys: boolean
}

/** The person's keys on the device. */
interface Keys {
  readonly keys: readonly KeyPair[]
  authorOf(signer: KeyPair): Author
}

/** Returns the next entry that is due, if this device can sign it. */
export async function upkeepEntry(branches: Branches, signer: KeyPair, held: Keys): Promise<string | undefined> {
  const { ours, theirs } = branches
  if (!includesKey(theirs.holders, signer.sign)) return undefined
  const lost = stepsOf(ours).find(({ generations }) => generations.length > theirs.generations.length)
  if (lost === undefined) {
    const change = dueChange(branches)
    return change && nextIdentityEntry(theirs.who, theirs, change, held.authorOf(signer))
  }
  // A lost removal is repeated with the same key, because documents and contacts already refer to it.
  const pair = held.keys.find(({ sign }) => sign === lost.key.sign)
  const removed = lostRemovals(ours, theirs)
  const remove = removed.find((sign) => sign === lost.entry.remove)
  const excluded = [...removed, ...theirs.departed]
  return pair && signEntry(theirs.who, theirs, { remove, signer, pair, key: lost.key, excluded })
}

/** An empty change only replaces the key. Additions come first, because they depend on the key staying the same. */
function dueChange({ ours, theirs, hasOtherKeys }: Branches): IdentityChange | undefined {
  // Only holders that have the current key already are taken over, so none of them has been removed.
  const missing = [ours, ...theirs.branches]
    .flatMap(({ key, holders }) => (key.sign === theirs.key.sign ? holders : []))
    .filter(({ sign }) => !includesKey(theirs.holders, sign))
  const hasCode = theirs.holders.some(({ kind }) => kind === 'recovery')
  const add = missing.find(
    ({ kind, sign, kem }) =>
      !(hasCode && kind === 'recovery') && theirs.added.every((each) => each.sign !== sign || each.kem === kem),
  )
  if (add) return { add: { ...add, addedAtMs: add.addedAtMs } }
  const remove = theirs.departed.find((sign) => includesKey(theirs.holders, sign))
  // A holder that cannot be added, such as a second recovery code, must not keep the current key.
  return remove !== undefined || missing.length > 0 || hasOtherKeys ? { remove } : undefined
}
