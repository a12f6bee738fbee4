/**
 * Rewrites changes that have not left their author yet, for another incarnation of the document or with other times. The author must replace them
 * everywhere: a replica that knows the same dots with other bytes sees a fork.
 */
import { checksum32 } from '../codec/checksum.ts'
import { writeUint32 } from '../codec/numbers.ts'
import { Writer } from '../codec/writer.ts'
import { refuse } from '../errors.ts'
import { KIND_CHANGE } from '../kernel/frame.ts'
import { type Change, checkIncarnation, flagsOf, openChange, writeNote } from './change.ts'

export interface Restamp {
  /** The new incarnation; by default the same. */
  readonly incarnation?: string
  /** Maps the time of a change to the new one, both in microseconds since 1970; by default the same. */
  readonly timeMicros?: (before: number) => number
  /** The rewritten change that the first one follows; by default the one that it followed before. */
  readonly after?: Uint8Array
}

/**
 * Rewrites changes of one actor that follow each other without gaps. The writes in them keep their distance to the time of the change; moves of
 * list elements keep their times.
 *
 * Throws `CORE_PRECONDITION_FAILED` for a signed change, and `CORE_DECODE_*`.
 */
export function restampChanges(changes: readonly Uint8Array[], restamp: Restamp): Uint8Array[] {
  if (restamp.incarnation !== undefined) checkIncarnation(restamp.incarnation)
  let previous = restamp.after === undefined ? undefined : checksum32(restamp.after)
  return changes.map((bytes) => {
    const written = rewriteChange(openChange(bytes), restamp, previous)
    previous = checksum32(written)
    return written
  })
}

/** Writes a change with another header. @param previous checksum of the change that it follows, if that is another one than before. */
export function rewriteChange(
  { bytes, header, actors, payloadAt }: Change,
  restamp: Restamp,
  previous?: number,
): Uint8Array {
  const { incarnation = header.incarnation, timeMicros } = restamp
  if (header.signature !== undefined) refuse('CORE_PRECONDITION_FAILED', 'a signed change cannot be rewritten')
  const writer = new Writer(bytes.length + 64)
  writer.byte(KIND_CHANGE)
  writer.varint(flagsOf(header))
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
  writer.append(bytes.subarray(payloadAt))
  return writer.finish()
}
