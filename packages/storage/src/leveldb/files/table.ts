/**
 * The tables of LevelDB. LevelDB itself compares no checksum when it reads one, so that a changed byte would come out as data.
 *
 * A table ends with where its index and the index of its filters are; these say where all other blocks are. Behind each block stand how
 * it is packed and a checksum.
 */
import { CoreError, Reader } from '@joinery/core'
import { checksum, checksummedEnd } from './checksum.ts'
import { unpackSnappy } from './snappy.ts'
import { DELETION, type LevelWrite, VALUE } from './write.ts'

const FOOTER_BYTES = 48
const TRAILER_BYTES = 5
/** Behind the key of a write: its kind and number. */
const TAG_BYTES = 8
const MAGIC = 0xdb4775248b80fb57n

interface Place {
  readonly offset: number
  readonly size: number
}

export function isWholeTable(file: Uint8Array): boolean {
  const { filters, data } = readIndexes(file)
  return [filters, data].every((places) => places?.every((place) => blockAt(file, place) !== undefined))
}

/** The writes of each intact block. Without the index, blocks are found from the start of the file up to the first damage. */
export function* tableWrites(file: Uint8Array): Iterable<readonly LevelWrite[]> {
  const { data } = readIndexes(file)
  for (const place of data ?? consecutivePlaces(file)) {
    const writes = unlessMalformed(() => writesIn(blockAt(file, place)))
    if (writes !== undefined) yield writes
    // The filters and indexes begin here.
    else if (data === undefined) return
  }
}

function* consecutivePlaces(file: Uint8Array): Iterable<Place> {
  for (let offset = 0, end = checksummedEnd(file, 0); end !== undefined; end = checksummedEnd(file, offset)) {
    const size = end - 1 - offset
    yield { offset, size }
    offset += size + TRAILER_BYTES
  }
}

/** Each is undefined where it cannot be read. */
function readIndexes(file: Uint8Array): Partial<Record<'filters' | 'data', Place[] | undefined>> {
  const footer = file.length - FOOTER_BYTES
  if (footer < 0 || viewOf(file).getBigUint64(footer + 40, true) !== MAGIC) return {}
  const reader = new Reader(file.subarray(footer))
  const next = () =>
    unlessMalformed(() => entriesIn(blockAt(file, readPlace(reader)))?.map(({ value }) => readPlace(new Reader(value))))
  return { filters: next(), data: next() }
}

/** What is changed may be no number, or lead out of the file. */
function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof CoreError || error instanceof RangeError) return undefined
    throw error
  }
}

const viewOf = ({ buffer, byteOffset, length }: Uint8Array) => new DataView(buffer, byteOffset, length)

function readPlace(reader: Reader): Place {
  return { offset: reader.varint(), size: reader.varint() }
}

/** A block and how it is packed; undefined where it is not what was written. */
function blockAt(file: Uint8Array, { offset, size }: Place): Uint8Array | undefined {
  const end = offset + size
  if (end + TRAILER_BYTES > file.length) return undefined
  const sum = viewOf(file).getUint32(end + 1, true)
  return checksum(file, offset, end + 1) === sum ? file.subarray(offset, end + 1) : undefined
}

/** A block has keys, each without what it shares with the one before, and values. Those of an index are places. */
function entriesIn(block: Uint8Array | undefined): { key: Uint8Array; value: Uint8Array }[] | undefined {
  if (block === undefined) return undefined
  const content = block.subarray(0, -1)
  const bytes = block.at(-1) === 1 ? unpackSnappy(content) : content
  if (bytes === undefined) return undefined
  const restarts = viewOf(bytes).getUint32(bytes.length - 4, true)
  const reader = new Reader(bytes.subarray(0, bytes.length - 4 * (restarts + 1)))
  const entries = []
  for (let key = new Uint8Array(0); reader.remaining > 0; ) {
    const [shared, keyBytes, valueBytes] = [reader.varint(), reader.varint(), reader.varint()]
    key = Buffer.concat([key.subarray(0, shared), reader.view(keyBytes)])
    entries.push({ key, value: reader.view(valueBytes) })
  }
  return entries
}

/** Undefined for a block that has something else. */
function writesIn(block: Uint8Array | undefined): LevelWrite[] | undefined {
  const writes: LevelWrite[] = []
  for (const { key, value } of entriesIn(block) ?? []) {
    const tag = viewOf(key).getBigUint64(key.length - TAG_BYTES, true)
    const kind = Number(tag & 0xffn)
    if (kind !== VALUE && kind !== DELETION) return undefined
    const sequence = Number(tag >> 8n)
    writes.push({ key: key.subarray(0, -TAG_BYTES), sequence, value: kind === VALUE ? value : undefined })
  }
  return writes.length > 0 ? writes : undefined
}
