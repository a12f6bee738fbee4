/**
 * Compares a device's branch of an identity with the server's. They differ if somebody has changed the identity after a
 * restore, before the lost entries were put back. The device keeps its own branch until the server's has all of its
 * keys, so the server cannot undo a removal that the device has seen.
 */
import type { Listing } from './directory.ts'
import { type Identity, includesKey, readIdentities, type Step, stepsOf } from './identity-log.ts'

export type Relation =
  | 'same'
  /** The server's branch lacks holders or keys, which `upkeep.ts` repeats there. */
  | 'mergeable'
  /** The server's branch has a later key, and has never had this device. */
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

/** Whether the device loses nothing by following `theirs`: no removal, and no holder that has the current key. */
function contains(theirs: Identity, ours: Identity, self: string): boolean {
  if (!hasKeysOf(theirs, ours)) return false
  if (!includesKey(ours.holders, self)) return true
  if (!hasKeysOf(ours, theirs)) return includesKey(theirs.added, self)
  return ours.holders.every(({ sign }) => includesKey(theirs.holders, sign))
}

function relationOf(ours: Identity, theirs: Identity, self: string): Relation {
  if (hasKeysOf(theirs, ours)) return hasKeysOf(ours, theirs) ? 'mergeable' : 'outdated'
  if (!hasKeysOf(ours, theirs) || !includesKey(theirs.holders, self)) return 'forked'
  // Whatever a removed holder has signed may be a thief's.
  const removed = lostRemovals(ours, theirs)
  return stepsBeyond(theirs, ours).some(({ entry }) => removed.includes(entry.by)) ? 'forked' : 'mergeable'
}

/** Returns the holders that `ours` has removed since the branches parted. */
export function lostRemovals(ours: Step, theirs: Step): string[] {
  const removed = stepsBeyond(ours, theirs).flatMap(({ entry }) => entry.remove ?? [])
  return removed.filter((sign) => !includesKey(ours.holders, sign))
}

/** Whether the keys of `a` begin with all keys of `b`. Every removal adds a key, which the removed holder lacks. */
function hasKeysOf(a: Step, b: Step): boolean {
  return b.generations.every((sign, i) => sign === a.generations[i])
}

/** Returns the steps of `a` that `b` lacks. */
function stepsBeyond(a: Step, b: Step): Step[] {
  const shared = new Set(stepsOf(b).map(({ head }) => head))
  return stepsOf(a).filter(({ head }) => !shared.has(head))
}
