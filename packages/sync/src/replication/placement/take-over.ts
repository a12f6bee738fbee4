/** The owner's side of a hand-over: confirms the offered states that it has stored, and requests the others. */
import type { DocumentReplica } from '../documents/replica.ts'
import { joinTombstones } from '../documents/tombstone.ts'
import type { NodeId } from '../messages/messages.ts'
import { covers, whenStored } from './replicas.ts'
import type { ShardDigests } from './shard-digests.ts'
import type { Site } from './site.ts'
import { gather } from './tasks.ts'
import { type Offered, offer } from './wire.ts'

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
  if (replica?.digestItem === undefined || replica.damaged) return false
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
  parts.repair.receive(from, { kind: 'frontiers', complete: false, answer: false, chained: true, unknown: [], lives })
}
