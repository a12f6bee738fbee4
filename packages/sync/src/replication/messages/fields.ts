/** Reads and writes the field types shared by messages, snapshots and tombstones. */
import type { ActorId, Reader } from '@joinery/core'
import { limits, parseActorId } from '@joinery/core'

/** Maximum length of an actor id: the replica id, the `~` separator and a 16-character epoch. */
export const actorBytesMax: number = limits.replicaIdBytesMax + 17

export function readActor(reader: Reader): ActorId {
  return parseActorId(reader.string(actorBytesMax))
}

/** Reads an item count, checking it against `max` and against the remaining input at `bytesEach` per item. */
export function readCount(reader: Reader, bytesEach: number, max: number): number {
  const count = reader.count(bytesEach)
  if (count > max) reader.invalid('list length out of range')
  return count
}
