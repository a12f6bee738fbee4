/** A document that is created again after its tombstones were removed must not repeat the dots of the former one. */
import type { Actor } from '@joinery/core'
import type { IncarnationKey } from '../messages/messages.ts'
import { derivedActor } from '../placement/drop-history.ts'
import type { Site } from '../placement/site.ts'

/** Derives the actor from the epoch in which this node first stored the incarnation, so that it keeps its credits. */
export function actorInEpoch({ parts }: Site, key: IncarnationKey, own: Actor): Actor {
  const { index } = parts.documents
  const epoch = index.peek(key)?.epoch ?? index.epoch
  return epoch === 0 ? own : derivedActor(own, `epoch ${epoch}`)
}
