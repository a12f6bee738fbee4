/** The peer's side of catching up: tells a node which states of documents it lacks at this moment. */
import { SketchDecoder } from '../digest/sketch.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { sameHash } from '../hash64.ts'
import { isOwner, type Shard } from '../placement/layout.ts'
import type { ShardDigests } from '../placement/shard-digests.ts'
import type { Site } from '../placement/site.ts'
import { gather } from '../placement/tasks.ts'
import { type Finding, type Sample, survey, type Target } from './wire.ts'

export function serveSurveys(site: Site, digests: ShardDigests, isCurrent: (shard: Shard) => boolean): void {
  const { index, residents } = site.parts.documents
  const targetOf = (replica: DocumentReplica, done: (target: Target) => void): void =>
    residents.whenLoaded(replica, () => {
      const ended = replica.tombstone !== undefined
      done({ key: replica.key, ended, entries: ended ? [] : replica.entries() })
    })
  const examine = ({ shard: number, root, cells }: Sample, done: (finding: Finding) => void): void => {
    const shard = site.layout.shards[number] as Shard
    const digest = digests.whole(shard)
    const isEqual = sameHash(root, digest.root)
    const difference = isEqual || cells.length === 0 ? undefined : new SketchDecoder(digest.sketch).take(cells)
    const finding = { isCurrent: isCurrent(shard), state: isEqual || difference ? 'listed' : 'unclear' } as const
    const replicas = difference?.mine.flatMap((item) => index.ofItem(item) ?? []) ?? []
    gather(replicas, targetOf, (targets) => done({ ...finding, targets }))
  }
  site.callee.serve(survey, (from, { version, samples }, respond) => {
    const isShared = ({ shard: number }: Sample): boolean => {
      const shard = site.layout.shards[number]
      return shard !== undefined && site.owns(shard) && isOwner(from, shard)
    }
    if (version === site.layout.version && samples.every(isShared)) gather(samples, examine, respond)
    else respond()
  })
}
