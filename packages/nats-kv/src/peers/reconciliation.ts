/**
 * Compares the bucket with a peer's and republishes differing entries. The log normally delivers every write, so
 * buckets differ only if log entries expired, the sites cannot fetch from each other, or another program wrote stamps.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { stillDiffering } from '../merge/comparison.ts'
import type { Replica } from '../merge/replica.ts'
import type { Site } from '../nats/site.ts'
import type { Reconciled } from '../status.ts'
import { compareWith, requestRepeat } from './exchange.ts'

/** How long operations may be in transit before they count as lost. */
const TRANSIT_MS = 250

/** Resolves once both sides have published the missing entries. */
export async function reconcile(
  site: Site,
  peer: { readonly instance: string; readonly node_id: string },
  replica: Replica,
): Promise<Reconciled> {
  const beganMs = performance.now()
  const compare = () => compareWith(site, peer.instance, replica.table)
  let found = await compare()
  if (found.ours.length + found.theirs.length > 0) {
    await delay(TRANSIT_MS)
    found = stillDiffering(found, await compare())
  }
  const [ours, theirs] = [found.ours.map(({ key }) => key), found.theirs.map(({ key }) => key)]
  await Promise.all([...ours.map((key) => replica.repeat(key)), requestRepeat(site, peer.instance, theirs)])
  return { peer: peer.node_id, differed: new Set([...ours, ...theirs]).size, tookMs: performance.now() - beganMs }
}
