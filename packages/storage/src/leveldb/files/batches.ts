/** Parses the batches in LevelDB's logs. Batches carry sequence numbers, so a lost batch leaves a detectable gap. */
import { Reader } from '@joinery/core'
import { logRecords } from './log-file.ts'
import { type LevelWrite, VALUE } from './write.ts'

/** A batch header holds the first write's sequence number and the number of writes. */
const HEADER_BYTES = 12

export interface LogFile {
  readonly name: string
  readonly bytes: Uint8Array
}

/**
 * Returns the name of the first log with a gap in its sequence numbers, which means that flushed writes were lost. A
 * truncated final batch is ignored: either it was never acknowledged, or the fence detects its loss.
 *
 * @param logs the log files, oldest first
 * @param lastSequence an upper bound on the sequence number of the last write before these logs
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

/** Yields the writes of each intact batch, even after damage. LevelDB would skip the rest of a damaged block. */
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
