/**
 * Rewrites unsent changes with a new incarnation or new timestamps. The author must replace every copy, because a
 * replica that has the same dots with different bytes detects a fork.
 */

import { checksum32 } from '../codec/checksum.ts'
import { writeUint32 } from '../codec/numbers.ts'
import { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { explain } from '../platform/platform.ts'
import { type Change, checkIncarnation, flagsOf, openChange, writeNote } from './change.ts'
import { STAND_IN } from './change-layout.ts'

/** What to replace when unsent changes are rewritten. */
export interface Restamp {
  /** The new incarnation. Unchanged by default. */
  readonly incarnation?: string
  /** Maps a change's old time to its new time, in microseconds since 1970. Times are unchanged by default. */
  readonly timeMicros?: (before: number) => number
  /** The predecessor of the first change, if it was also rewritten. By default, the original link is kept. */
  readonly after?: Uint8Array
}

/**
 * Rewrites consecutive changes of one actor. The timestamps of writes shift with their change; those of list moves stay
 * the same.
 *
 * Throws `CORE_PRECONDITION_FAILED` for a signed change, and `CORE_DECODE_*`.
 */
export function restampChanges(changes: readonly Uint8Array[], restamp: Restamp): Uint8Array[] {
  if (restamp.incarnation !== undefined) checkIncarnation(restamp.incarnation)
  let previous = restamp.after && checksum32(restamp.after)
  return changes.map((bytes) => {
    const written = rewriteChange(openChange(bytes), restamp, previous)
    previous = checksum32(written)
    return written
  })
}

/** Re-encodes a change with a new header. @param previous the checksum of its predecessor, if that has changed. */
export function rewriteChange(
  { bytes, header, actors, payloadAt }: Omit<Change, 'beginning'>,
  restamp: Restamp,
  previous?: number,
): Uint8Array {
  const { incarnation = header.incarnation, timeMicros } = restamp
  if (header.signature) refuse('CORE_PRECONDITION_FAILED', explain('cannot rewrite a signed change'))
  const writer = new Writer(bytes.length + 64)
  writer.byte(bytes[0] as number)
  writer.varint(flagsOf(header) | (header.standsFor ? STAND_IN : 0))
  writer.string(incarnation)
  writer.varint(actors.length)
  for (const actor of actors) writer.string(actor)
  writer.varint(header.first)
  writer.varint(header.length)
  writeUint32(writer, previous ?? header.previous)
  writer.varint(timeMicros?.(header.timeMicros) ?? header.timeMicros)
  writer.varint(header.deps.length)
  for (const { actor, counter } of header.deps) {
    writer.varint(actors.indexOf(actor))
    writer.varint(counter)
  }
  writeNote(writer, header)
  if (header.standsFor) writer.varint(header.standsFor.counter)
  writer.append(bytes.subarray(payloadAt))
  return writer.finish()
}
