/**
 * Files in LevelDB's log format, which are its logs and its manifest: records, cut into fragments that do not reach over the end of a
 * block. Each fragment has a checksum, a length and a kind before it.
 */
import { checksum } from './checksum.ts'

export const BLOCK_BYTES = 32_768
const HEADER_BYTES = 7
const FULL = 1
const FIRST = 2
const LAST = 4

export interface LogRecord {
  readonly bytes: Uint8Array
  /** False where only its beginning can be read. */
  readonly isWhole: boolean
  /** The offset behind what was read of it. */
  readonly end: number
}

interface Fragment {
  readonly kind: number
  readonly bytes: Uint8Array
  /** It stands right behind the one before. */
  readonly isNext: boolean
  readonly end: number
}

/** What can be read, also behind what cannot. */
export function* logRecords(file: Uint8Array, from = 0): Iterable<LogRecord> {
  let begun: Uint8Array[] = []
  let end = from
  for (const { kind, bytes, isNext, end: behind } of fragments(file, from)) {
    const isBeginning = kind === FULL || kind === FIRST
    if (begun.length > 0 && (isBeginning || !isNext)) {
      yield { bytes: Buffer.concat(begun), isWhole: false, end }
      begun = []
    }
    // The rest of a record whose beginning is lost.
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
  for (let at = from; at + HEADER_BYTES <= file.length; ) {
    const blockEnd = at - (at % BLOCK_BYTES) + BLOCK_BYTES
    if (at + HEADER_BYTES > blockEnd) {
      at = blockEnd
      continue
    }
    const end = fragmentEnd(file, at, Math.min(blockEnd, file.length))
    // Where something is damaged the next fragment may begin anywhere.
    if (end === undefined) at += 1
    else {
      yield { kind: file[at + 6] as number, bytes: file.subarray(at + HEADER_BYTES, end), isNext, end }
      at = end
    }
    isNext = end !== undefined
  }
}

/** Where the fragment ends that begins here; undefined where none does. */
function fragmentEnd(file: Uint8Array, at: number, max: number): number | undefined {
  const kind = file[at + 6] as number
  if (kind < FULL || kind > LAST) return undefined
  const end = at + HEADER_BYTES + (file[at + 4] as number) + 256 * (file[at + 5] as number)
  if (end > max) return undefined
  const sum = new DataView(file.buffer, file.byteOffset + at, 4).getUint32(0, true)
  return checksum(file, at + 6, end) === sum ? end : undefined
}
