/**
 * The stored and transmitted form of a snapshot in unsigned clusters, prefixed with each actor's history. A receiver
 * merges it only if it extends the receiver's histories; otherwise, data absent from it would be treated as removed.
 *
 *     kind (0x1c)  count  per actor: actor  count  per change: counters skipped  check   snapshot
 */
import { type ActorId, Reader, Writer } from '@joinery/core'
import { type Boundary, readBoundaries, writeBoundaries } from '../messages/boundaries.ts'
import { readActor } from '../messages/fields.ts'
import { isProof } from '../messages/fork-proof.ts'

export const KIND_CHAINED = 0x1c

/** For each actor, the boundaries of consecutive changes in ascending order, including at least the last. */
export type ActorChains = readonly (readonly [actor: ActorId, boundaries: readonly Boundary[]])[]

export interface ChainedSnapshot {
  readonly chains: ActorChains
  readonly snapshot: Uint8Array
}

export function encodeChained({ chains, snapshot }: ChainedSnapshot): Uint8Array {
  const writer = new Writer(snapshot.length + 64 * chains.length + 16)
  writer.byte(KIND_CHAINED)
  writer.varint(chains.length)
  for (const [actor, boundaries] of chains) {
    writer.string(actor)
    writeBoundaries(writer, boundaries)
  }
  writer.append(snapshot)
  return writer.finish()
}

/** Decodes a chained or plain snapshot, without copying the snapshot bytes. Throws `CORE_DECODE_*`. */
export function decodeChained(part: Uint8Array): ChainedSnapshot {
  if (part[0] !== KIND_CHAINED) return { chains: [], snapshot: part }
  const reader = new Reader(part, 1)
  const chains: [ActorId, readonly Boundary[]][] = []
  for (let count = reader.count(ACTOR_BYTES); count > 0; count -= 1) {
    chains.push([readActor(reader), readBoundaries(reader)])
  }
  return { chains, snapshot: reader.view(reader.remaining) }
}

/** Minimum encoded size of an entry: an actor with a one-byte name, a count and one boundary. */
const ACTOR_BYTES = 25

/** Strips fork proofs and actor chains from stored parts, leaving the input for `Doc.load`. */
export function documentParts(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  return parts.filter((part) => !isProof(part)).map((part) => decodeChained(part).snapshot)
}
