/**
 * A purge is a write that also erases the earlier revisions of its key. If it wins, the bucket erases them as it stores
 * the write. These functions cover purges that a later write has overtaken, at their own site or at another.
 */
import type { Bucket, BucketEntry, Operation } from './ports.ts'
import { compareStamps } from './stamp.ts'

/** Returns whether a user purged the key between a known revision and the entry. */
export async function followsPurge(bucket: Bucket, { key, revision }: BucketEntry, known: number): Promise<boolean> {
  if (revision === known + 1) return false
  // A purge leaves nothing before itself, so only the next entry can be one.
  const next = await bucket.next(key, known)
  return next?.purges === true && next.stamp === undefined
}

/**
 * Applies a purge that does not replace the `current` revision. It erases up to the first entry that is known to follow
 * the purge. The stamps of users' earlier entries are no longer known, so these count as preceding it.
 */
export async function purgeHistory(bucket: Bucket, { key, stamp }: Operation, current: number): Promise<void> {
  let erased = 0
  for (;;) {
    const entry = await bucket.next(key, erased)
    if (entry === undefined || entry.revision >= current) break
    if (entry.stamp !== undefined && compareStamps(entry.stamp, stamp) >= 0) break
    erased = entry.revision
  }
  if (erased > 0) await bucket.erase(key, erased)
}
