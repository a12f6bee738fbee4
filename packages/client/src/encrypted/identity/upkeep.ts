/**
 * The entries that a device adds without being asked. They are ordinary entries on the server's branch, so a reader
 * needs no rule for merging.
 */
import { randomBytes } from '@noble/hashes/utils.js'
import { KeyPair } from '../crypto/key-pair.ts'
import { KEY_BYTES } from '../crypto/symmetric.ts'
import { fail } from '../errors.ts'
import { canMove, hasKeysOf, lostHolders, lostRemovals } from './branches.ts'
import { type Identity, type IdentityChange, includesKey, readIdentities, stepsOf, unlock } from './identity-log.ts'
import { type Author, nextIdentityEntry, signEntry } from './next-entry.ts'

export interface Upkeep {
  /** The current identity on the device. */
  readonly ours: Identity
  /** The same on the server. If it is another branch, it is mergeable. */
  readonly theirs: Identity
  /** Whether the device has keys of another identity. */
  readonly hasOtherKeys: boolean
  readonly signer: KeyPair
  /** All keys that the device has. */
  readonly keys: readonly KeyPair[]
  readonly authorOf: (keys: readonly KeyPair[]) => Author
}

/** Returns the entries that are due next, if this device can sign them. They must be appended together. */
export async function upkeepEntries(upkeep: Upkeep): Promise<string[]> {
  const { ours, theirs, signer } = upkeep
  if (!includesKey(theirs.holders, signer.sign)) return []
  if (!hasKeysOf(theirs, ours)) return repeatRemovals(upkeep)
  const change = dueChange(upkeep)
  return change ? [await nextIdentityEntry(theirs.who, theirs, change, await authorOn(upkeep))] : []
}

/** An empty change only replaces the key. Additions come first, because some depend on the key staying the same. */
function dueChange({ ours, theirs, hasOtherKeys }: Upkeep): IdentityChange | undefined {
  // A branch that this device has not followed may be a thief's, so it counts only if it has the current key anyway.
  const branches = [ours, ...theirs.abandoned.filter(({ key }) => key.sign === theirs.key.sign)]
  const lost = branches.flatMap((branch) => lostHolders(branch, theirs).map((holder) => ({ holder, branch })))
  const add = lost.find(({ holder, branch }) => canMove(holder, branch, theirs))?.holder
  // The holder keeps its date, even if it has none.
  if (add) return { add: { ...add, addedAtMs: add.addedAtMs } }
  const remove = theirs.departed.find((sign) => includesKey(theirs.holders, sign))
  // A holder that cannot be added, such as a second recovery code, must not keep the current key.
  return remove !== undefined || lost.length > 0 || hasOtherKeys ? { remove } : undefined
}

/**
 * Repeats the lost removals with their own keys, to which documents and contacts already refer. If the server's branch
 * has removals too, the holders that it removed have those keys. Nobody can then encrypt for them, and a new
 * one follows.
 */
async function repeatRemovals(upkeep: Upkeep): Promise<string[]> {
  const { ours, theirs, signer, keys } = upkeep
  const { who, departed } = theirs
  const removed = lostRemovals(ours, theirs)
  const isExposed = !hasKeysOf(ours, theirs)
  const unusable = isExposed && { kem: (await new KeyPair(randomBytes(KEY_BYTES)).publicKeys()).kem }
  const items: string[] = []
  let before = theirs
  for (const { entry } of stepsOf(ours)) {
    if (entry.key === undefined || theirs.generations.includes(entry.key.sign)) continue
    const key = { ...entry.key, ...unusable }
    const pair = keys.find(({ sign }) => sign === key.sign) ?? failToMerge()
    const isCurrent = !isExposed && key.sign === ours.key.sign
    const excluded = isCurrent ? departed : before.holders.map(({ sign }) => sign)
    const remove = removed.find((sign) => sign === entry.remove)
    items.push(await signEntry(who, before, { remove, signer, pair, key, excluded }))
    const [next] = await readIdentities(who, [...stepsOf(theirs).map(({ item }) => item), ...items])
    before = { ...(next ?? failToMerge()), departed }
  }
  return isExposed ? [...items, await nextIdentityEntry(who, before, {}, await authorOn(upkeep))] : items
}

/** Returns an author who has the device's keys and those of the server's branch, whose current key is the last. */
async function authorOn({ theirs, signer, keys, authorOf }: Upkeep): Promise<Author> {
  const there = await unlock(theirs, signer)
  if (there.length === 0) failToMerge()
  return authorOf([...keys.filter(({ sign }) => !includesKey(there, sign)), ...there])
}

function failToMerge(): never {
  fail('ENCRYPTION_STATE', 'this device lacks a key to merge the branches of the identity')
}
