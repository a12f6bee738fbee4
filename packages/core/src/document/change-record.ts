/**
 * The fields that place a change in the history of its author. The change writer, the short encodings and the receiver
 * all use this record. It is encoded and decoded only here.
 *
 *     beginning  first  length  chain check  time
 */
import type { ActorTable } from '../causality/actor.ts'
import type { Reader } from '../codec/reader.ts'
import { putVarint, type Writer } from '../codec/writer.ts'
import * as limits from '../limits.ts'
import { type Beginning, readBeginning } from './beginnings.ts'

export interface ChangeRecord {
  readonly beginning: Beginning
  readonly first: number
  readonly length: number
  readonly previous: number
  readonly timeMicros: number
}

/**
 * Reads the header fields that precede the dependencies. Throws `CORE_DECODE_*`, `CORE_FORMAT_UNSUPPORTED`.
 * @param view a view of the reader's bytes.
 * @param known actors whose ids are already validated.
 */
export function readRecord(reader: Reader, view: DataView, known?: ActorTable): ChangeRecord {
  if (reader.remaining > limits.changeBytesMax) reader.invalid('out of range')
  const beginning = readBeginning(reader, view, known)
  const first = reader.varint(limits.dotCounterMax)
  const length = reader.varint(limits.dotCounterMax)
  reader.skip(4)
  return { beginning, first, length, previous: view.getUint32(reader.at - 4, true), timeMicros: reader.varint() }
}

export function writeRecord(writer: Writer, { beginning, first, length, previous, timeMicros }: ChangeRecord): void {
  const size = beginning.bytes.length
  // Reserve room for the prefix, three varints and a checksum.
  writer.reserve(size + 28)
  const { bytes } = writer
  bytes.set(beginning.bytes, writer.length)
  const at = putVarint(bytes, putVarint(bytes, writer.length + size, first), length)
  writer.view().setUint32(at, previous, true)
  writer.length = putVarint(bytes, at + 4, timeMicros)
}
