/**
 * Reads LevelDB's log format, used for its logs and manifest. Records are split into fragments that never cross a block
 * boundary. Each fragment starts with a checksum, a length and a type.
 */
import { checksum } from './checksum.ts'

export const BLOCK_BYTES = 32_768
const HEADER_BYTES = 7
const FULL = 1
const FIRST = 2
const LAST = 4

export interface LogRecord {
  readonly bytes: Uint8Array
  /** False if only the beginning of the record is readable. */
  readonly isWhole: boolean
  /** The file offset just after the readable part of the record. */
  readonly end: number
}

interface Fragment {
  readonly kind: number
  readonly bytes: Uint8Array
  /** Whether this fragment directly follows the previous one. */
  readonly isNext: boolean
  readonly end: number
}

/** Yields all readable records, skipping over damaged regions. */
export function* logRecords(file: Uint8Array, from = 0): Iterable<LogRecord> {
  let begun: Uint8Array[] = []
  let end = from
  for (const { kind, bytes, isNext, end: behind } of fragments(file, from)) {
    const isBeginning = kind === FULL || kind === FIRST
    if (begun.length > 0 && (isBeginning || !isNext)) {
      yield { bytes: Buffer.concat(begun), isWhole: false, end }
      begun = []
    }
    // Skip the remainder of a record whose beginning was lost.
    if (!isBeginning && begun.length === 0) continue
    begun.push(bytes)
    end = behind
    if (kind !== FULL && kind !== LAST) continue
    yield { bytes: Buffer.concat(begun), isWhole: true, end }
    begun = []
  }
  if (begun.length > 0) yield { bytes: Buffer.concat(begun), isWhole: false, end }
}

function* fragments(file: Uint8Array, from: number): Iterable<Fragment> {
  let isNext = true
  for (let at = from; at + HEADER_BYTES <= file.length;) {
    const blockEnd = at - (at % BLOCK_BYTES) + BLOCK_BYTES
    if (at + HEADER_BYTES > blockEnd) {
      at = blockEnd
      continue
    }
    const end = fragmentEnd(file, at, Math.min(blockEnd, file.length))
    // After damage, the next fragment may start at any byte.
    if (end === undefined) at += 1
    else {
      yield { kind: file[at + 6] as number, bytes: file.subarray(at + HEADER_BYTES, end), isNext, end }
      at = end
    }
    isNext = end !== undefined
  }
}

/** Returns the end offset of the fragment at `at`, or undefined if no valid fragment starts there. */
function fragmentEnd(file: Uint8Array, at: number, max: number): number | undefined {
  const kind = file[at + 6] as number
  if (kind < FULL || kind > LAST) return undefined
  const end = at + HEADER_BYTES + (file[at + 4] as number) + 256 * (file[at + 5] as number)
  if (end > max) return undefined
  const sum = new DataView(file.buffer, file.byteOffset + at, 4).getUint32(0, true)
  return checksum(file, at + 6, end) === sum ? end : undefined
}
