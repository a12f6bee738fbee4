/** Reads and writes the field types shared by messages, snapshots and tombstones. */
import type { ActorId, Reader, Writer } from '@joinery/core'
import { limits, parseActorId } from '@joinery/core'

export function writeWord(writer: Writer, value: number): void {
  for (let shift = 0; shift < 32; shift += 8) writer.byte((value >>> shift) & 255)
}

export function readWord(reader: Reader): number {
  let value = 0
  for (let shift = 0; shift < 32; shift += 8) value |= reader.byte() << shift
  return value >>> 0
}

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
