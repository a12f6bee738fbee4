/** The batches of LevelDB's logs: each says which writes it holds, so that one that is lost leaves a gap. */
import { Reader } from '@joinery/core'
import { logRecords } from './log-file.ts'
import { type LevelWrite, VALUE } from './write.ts'

/** Number of the first write and count of writes. */
const HEADER_BYTES = 12

export interface LogFile {
  readonly name: string
  readonly bytes: Uint8Array
}

/**
 * The log in which something is lost that others were written behind, and which had therefore been flushed; undefined where there is none.
 * A batch that is cut off at the very end was never acknowledged, or the fence knows of it.
 *
 * @param logs in their order
 * @param lastSequence the last write that is in no log, or a later one
 */
export function damagedLog(logs: readonly LogFile[], lastSequence: number): string | undefined {
  let next: number | undefined
  for (const { name, bytes: file } of logs) {
    for (const { bytes, isWhole } of logRecords(file)) {
      if (bytes.length < HEADER_BYTES) continue
      const view = new DataView(bytes.buffer, bytes.byteOffset, HEADER_BYTES)
      const first = Number(view.getBigUint64(0, true))
      if (next === undefined ? first > lastSequence + 1 : first !== next) return name
      next = isWhole ? first + view.getUint32(8, true) : first
    }
  }
  return undefined
}

/** The writes of each whole batch, also behind damage. LevelDB would skip the intact rest of a damaged block. */
export function* logWrites(file: Uint8Array): Iterable<readonly LevelWrite[]> {
  for (const { bytes, isWhole } of logRecords(file)) {
    if (!isWhole || bytes.length < HEADER_BYTES) continue
    const first = Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true))
    const reader = new Reader(bytes.subarray(HEADER_BYTES))
    const writes: LevelWrite[] = []
    while (reader.remaining > 0) {
      const kind = reader.byte()
      const key = reader.view(reader.varint())
      const value = kind === VALUE ? reader.view(reader.varint()) : undefined
      writes.push({ key, sequence: first + writes.length, value })
    }
    yield writes
  }
}
