/** Finds the changes that this node has stored and a peer is missing, in causal order. */
import { type ActorId, limits, openChange } from '@joinery/core'
import type { DocumentReplica } from '../documents/replica.ts'
import type { IncarnationFrontier, WantedRange } from '../messages/messages.ts'

/** The missing changes, or `snapshot` if the log no longer contains all of them. */
export type Lacking = readonly Uint8Array[] | 'snapshot'

/** Returns the changes that a peer lacks, given one page of its frontier. Skips actors outside that page. */
export function lackingOf(replica: DocumentReplica, { entries, after, through }: Pagelike, young: Young): Lacking {
  const known = new Map(entries.map(({ actor, counter }) => [actor, counter]))
  if (after !== '' || through !== '') {
    for (const { actor, counter } of replica.entries()) {
      if (actor <= after || (through !== '' && actor > through)) known.set(actor, counter)
    }
  }
  const log = replica.histories?.changesBeyond(known)
  if (log === undefined) return 'snapshot'
  const changes = durable(replica, log)
  if (young.size === 0) return changes
  return changes.filter((bytes) => {
    const { actor, first } = openChange(bytes).header
    return first < (young.get(actor) ?? Infinity)
  })
}

/** For each actor, the counter of its first change that is too recent to be sent as a repair. */
export type Young = ReadonlyMap<ActorId, number>

type Pagelike = Pick<IncarnationFrontier, 'entries' | 'after' | 'through'>

/** Returns the durable changes in the requested ranges. */
export function wantedOf(replica: DocumentReplica, ranges: readonly WantedRange[]): Lacking {
  const wanted = new Map(ranges.map((range) => [range.actor, range]))
  const known = new Map(replica.entries().map(({ actor, counter }) => [actor, counter]))
  for (const { actor, from } of ranges) known.set(actor, from - 1)
  const log = replica.histories?.changesBeyond(known)
  if (log === undefined) return 'snapshot'
  return durable(replica, log).filter((bytes) => {
    const { actor, first } = openChange(bytes).header
    return first <= (wanted.get(actor)?.to ?? limits.dotCounterMax)
  })
}

function durable(replica: DocumentReplica, changes: readonly Uint8Array[]): readonly Uint8Array[] {
  if (replica.staged.length === 0) return changes
  return changes.filter((bytes) => {
    const { actor, first, length } = openChange(bytes).header
    return first + length - 1 <= replica.durable(actor)
  })
}
