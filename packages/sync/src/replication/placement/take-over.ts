/** The owner's side of a hand-over: confirms the offered states that it has stored, and requests the others. */
import type { DocumentReplica } from '../documents/replica.ts'
import { joinTombstones } from '../documents/tombstone.ts'
import { type Hash64, sameHash } from '../hash64.ts'
import type { NodeId } from '../messages/messages.ts'
import { covers, whenStored } from './replicas.ts'
import type { ShardDigests } from './shard-digests.ts'
import type { Site } from './site.ts'
import { gather } from './tasks.ts'
import { match, type Offered, offer } from './wire.ts'

export function serveMatches(site: Site, digests: ShardDigests): void {
  site.callee.serve(match, (from, { version, shard: index, items }, respond) => {
    const { layout } = site
    const shard = layout.shards[index]
    if (version !== layout.version || shard === undefined || !site.owns(shard)) return respond()
    const check = (item: Hash64, done: (has: boolean) => void): void => {
      const key = site.parts.documents.index.ofItem(item)?.key
      if (key === undefined) done(false)
      else whenStored(site, key, (replica) => done(equals(replica, item)))
    }
    gather(items, check, (equal) => {
      if (site.layout !== layout) return respond()
      respond({ equal, wantsContent: equal.includes(false) && digests.fillFrom(from, shard) })
    })
  })
}

function equals(replica: DocumentReplica | undefined, item: Hash64): boolean {
  return replica?.digestItem !== undefined && replica.condition !== 'damaged' && sameHash(replica.digestItem, item)
}

export function serveOffers(site: Site, digests: ShardDigests): void {
  site.callee.serve(offer, (from, { version, offered }, respond) => {
    const isMine = (): boolean =>
      version === site.layout.version && offered.every(({ key }) => site.owns(site.shardOf(key)))
    if (!isMine()) return respond()
    // Loading each document also proves that this copy is readable, before the other one is dropped.
    const check = (each: Offered, done: (has: boolean) => void): void =>
      whenStored(site, each.key, (replica) => done(includes(replica, each)))
    gather(offered, check, (confirmed) => {
      if (!isMine()) return respond()
      respond(confirmed)
      request(
        site,
        from,
        offered.filter(({ key }, i) => !confirmed[i] && digests.drawFrom(from, site.shardOf(key))),
      )
    })
  })
}

function includes(replica: DocumentReplica | undefined, { entries, tombstone }: Offered): boolean {
  if (replica?.digestItem === undefined || replica.condition === 'damaged') return false
  if (tombstone.length === 0) return replica.tombstone === undefined && covers(replica, entries)
  return joinTombstones(replica.tombstone, tombstone) === replica.tombstone
}

/** Treats the offered states as the frontiers of a comparison, so that ordinary repair transfers the difference. */
function request({ parts }: Site, from: NodeId, lacking: readonly Offered[]): void {
  const lives = lacking.map(({ key, entries, tombstone }) => ({
    ...key,
    ended: tombstone.length > 0,
    entries,
    after: '',
    through: '',
  }))
  parts.repair.receive(from, { kind: 'frontiers', complete: false, answer: false, unknown: [], lives })
}
