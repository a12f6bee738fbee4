/**
 * Compares a device's branch of an identity with the server's. They differ if somebody has changed the identity after a
 * restore, before the lost entries were put back. The device keeps its own branch until the server's has all of its
 * keys, so the server cannot undo a removal that the device has seen.
 */
import type { Listing } from './directory.ts'
import {
  type Branch,
  type Holder,
  type Identity,
  includesKey,
  readIdentities,
  type Step,
  stepsOf,
} from './identity-log.ts'

export type Relation =
  | 'same'
  /** The server's branch lacks holders or keys, which `upkeep.ts` repeats there. */
  | 'mergeable'
  /** The server's branch has a later key, but not this device. */
  | 'outdated'
  | 'forked'

interface Self {
  readonly who: string
  /** The device's public key. */
  readonly sign: string
}

/** Adds the server's items to the known ones. */
export async function reconcile(
  known: Listing,
  there: Listing,
  { who, sign }: Self,
): Promise<{ readonly listing: Listing; readonly relation: Relation }> {
  const theirs = there.identities.at(-1)
  async function listingOf(items: readonly string[]): Promise<Listing> {
    const list = [...new Set(items)]
    const isSame = list.every((item, i) => item === there.list[i])
    const identities = isSame ? there.identities : await readIdentities(who, list)
    const rank = ({ root }: Identity) => Number(root === theirs?.root)
    return { list, identities: identities.toSorted((a, b) => rank(a) - rank(b)) }
  }
  const listing = await listingOf([...known.list, ...there.list])
  const ours = listing.identities.at(-1)
  if (ours?.head === theirs?.head) return { listing, relation: 'same' }
  if (!ours || !theirs) return { listing, relation: 'forked' }
  const [[abandoned], rivals] = [stepsBeyond(ours, theirs), stepsBeyond(theirs, ours).map(({ item }) => item)]
  if (!abandoned || rivals.length === 0 || !contains(theirs, ours, sign)) {
    return { listing, relation: relationOf(ours, theirs, sign) }
  }
  // Of two branches, the one that comes first in a list counts.
  const list = listing.list.flatMap((item) => (item === abandoned.item ? [...rivals, item] : item))
  return { listing: await listingOf(list), relation: 'same' }
}

/** Whether the device can follow `theirs` without losing a removal, or a holder that it should bring along. */
function contains(theirs: Identity, ours: Identity, self: string): boolean {
  if (!hasKeysOf(theirs, ours)) return false
  if (!includesKey(ours.holders, self)) return true
  if (!includesKey(theirs.holders, self)) return lostRemovals(theirs, ours).includes(self)
  return lostHolders(ours, theirs).length === 0
}

function relationOf(ours: Identity, theirs: Identity, self: string): Relation {
  const isHolder = includesKey(theirs.holders, self)
  if (hasKeysOf(theirs, ours)) return isHolder || hasKeysOf(ours, theirs) ? 'mergeable' : 'outdated'
  return isHolder && !isDistrusted(theirs, ours) ? 'mergeable' : 'forked'
}

/** Whether a holder that `other` has removed has signed part of `branch`. That may have been a thief. */
function isDistrusted(branch: Step, other: Step): boolean {
  const removed = lostRemovals(other, branch)
  return stepsBeyond(branch, other).some(({ entry }) => removed.includes(entry.by))
}

/** Returns the holders of `ours` that `theirs` lacks, and that either have its key or should get it. */
export function lostHolders(ours: Branch, theirs: Branch): Holder[] {
  const lacking = ours.holders.filter(({ sign }) => !includesKey(theirs.holders, sign))
  if (ours.key.sign === theirs.key.sign) return lacking
  if (isDistrusted(ours, theirs)) return []
  const removed = lostRemovals(theirs, ours)
  return lacking.filter((holder) => !removed.includes(holder.sign) && canMove(holder, ours, theirs))
}

/** Whether a holder of one branch is still wanted, and an entry that adds it to another would be valid. */
export function canMove({ kind, sign, kem }: Holder, from: Branch, to: Branch): boolean {
  if (from.departed.includes(sign) || to.added.some((each) => each.sign === sign && each.kem !== kem)) return false
  return kind === 'device' || to.holders.every((each) => each.kind === 'device')
}

/** Returns the holders that `ours` has removed since the branches parted. */
export function lostRemovals(ours: Step, theirs: Step): string[] {
  const removed = stepsBeyond(ours, theirs).flatMap(({ entry }) => entry.remove ?? [])
  return removed.filter((sign) => !includesKey(ours.holders, sign))
}

/** Whether `a` has all keys of `b`. Every removal adds a key, which the removed holder cannot put on any branch. */
export function hasKeysOf(a: Step, b: Step): boolean {
  return b.generations.every((sign) => a.generations.includes(sign))
}

/** Returns the steps of `a` that `b` lacks. */
function stepsBeyond(a: Step, b: Step): Step[] {
  const shared = new Set(stepsOf(b).map(({ head }) => head))
  return stepsOf(a).filter(({ head }) => !shared.has(head))
}
