/**
 * Reads and verifies LevelDB table files. LevelDB does not verify their checksums, and would return corrupt data.
 *
 * A table's footer locates its data index and filter index, which locate all other blocks. Each block is followed by
 * its compression type and a checksum.
 */
import { CoreError, Reader } from '@joinery/core'
import { checksum, checksummedEnd } from './checksum.ts'
import { unpackSnappy } from './snappy.ts'
import { DELETION, type LevelWrite, VALUE } from './write.ts'

const FOOTER_BYTES = 48
const CHECKSUM_BYTES = 4
const TRAILER_BYTES = 1 + CHECKSUM_BYTES
/** The size of the tag after each key, which holds the write's type and sequence number. */
const TAG_BYTES = 8
const MAGIC = 0xdb4775248b80fb57n

/** A byte range in a file. For a block, it includes the trailer. */
export interface Place {
  readonly offset: number
  readonly size: number
}

interface Block extends Place {
  /** A separator key that is >= every key in this block and <= every key in the next block. */
  readonly bound: string
}

export interface Layout {
  readonly blocks: readonly Block[]
  /** The byte range that holds the table's filters, indexes and footer. */
  readonly tail: Place
}

type Read = (place: Place) => Uint8Array

/** Reads a table's filters, indexes and footer. Returns undefined if any of them is damaged. */
export function readLayout(fileBytes: number, read: Read): Layout | undefined {
  const { filters, data } = readIndexes(fileBytes, read)
  const last = data?.at(-1)
  if (!data || !last || !filters?.every((place) => blockAt(read, place) !== undefined)) return undefined
  const offset = last.offset + last.size
  return { blocks: data, tail: { offset, size: fileBytes - offset } }
}

export function isWholeTable(file: Uint8Array): boolean {
  const read = partsOf(file)
  return readLayout(file.length, read)?.blocks.every((place) => blockAt(read, place) !== undefined) === true
}

/** Yields the writes of each intact block. If the index is lost, scans from the start up to the first damage. */
export function* tableWrites(file: Uint8Array): Iterable<readonly LevelWrite[]> {
  const read = partsOf(file)
  const { data } = readIndexes(file.length, read)
  for (const place of data ?? consecutivePlaces(file)) {
    const writes = unlessMalformed(() => writesIn(blockAt(read, place)))
    if (writes !== undefined) yield writes
    // When scanning without an index, stop at the first non-data block: only filters and indexes follow.
    else if (data === undefined) return
  }
}

function* consecutivePlaces(file: Uint8Array): Iterable<Place> {
  for (let offset = 0, end = checksummedEnd(file, 0); end !== undefined; end = checksummedEnd(file, offset)) {
    const size = end + CHECKSUM_BYTES - offset
    yield { offset, size }
    offset += size
  }
}

/** Reads the filter index and data index. Either is undefined if it is unreadable. */
function readIndexes(fileBytes: number, read: Read): Partial<Record<'filters' | 'data', Block[] | undefined>> {
  if (fileBytes < FOOTER_BYTES) return {}
  const footer = read({ offset: fileBytes - FOOTER_BYTES, size: FOOTER_BYTES })
  if (footer.length < FOOTER_BYTES || viewOf(footer).getBigUint64(40, true) !== MAGIC) return {}
  const reader = new Reader(footer)
  const next = () =>
    unlessMalformed(() => {
      const place = readPlace(reader)
      if (place.offset + place.size > fileBytes) return undefined
      const entries = entriesIn(blockAt(read, place))
      return entries?.map(({ key, value }) => ({ ...readPlace(new Reader(value)), bound: keyText(key) }))
    })
  return { filters: next(), data: next() }
}

/** Strips the trailing type and sequence number from a key, and returns it with one character per byte. */
export function keyText(key: Uint8Array): string {
  return Buffer.from(key.subarray(0, -TAG_BYTES)).toString('latin1')
}

const partsOf =
  (file: Uint8Array): Read =>
  ({ offset, size }) =>
    file.subarray(offset, offset + size)

/** Returns undefined if `read` hits corrupt data, such as an invalid varint or an out-of-range offset. */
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
  return { offset: reader.varint(), size: reader.varint() + TRAILER_BYTES }
}

/** Whether a block matches the checksum in its trailer. */
export function isWholeBlock(bytes: Uint8Array): boolean {
  const end = bytes.length - CHECKSUM_BYTES
  return checksum(bytes, 0, end) === viewOf(bytes).getUint32(end, true)
}

/** Returns a block with its trailing compression type, or undefined if it fails its checksum. */
function blockAt(read: Read, place: Place): Uint8Array | undefined {
  const bytes = read(place)
  return bytes.length === place.size && isWholeBlock(bytes) ? bytes.subarray(0, -CHECKSUM_BYTES) : undefined
}

/** Decodes a block's prefix-compressed keys and their values. In an index block, the values are byte ranges. */
function entriesIn(block: Uint8Array | undefined): { key: Uint8Array; value: Uint8Array }[] | undefined {
  if (block === undefined) return undefined
  const content = block.subarray(0, -1)
  const bytes = block.at(-1) === 1 ? unpackSnappy(content) : content
  if (bytes === undefined) return undefined
  const restarts = viewOf(bytes).getUint32(bytes.length - 4, true)
  const reader = new Reader(bytes.subarray(0, bytes.length - 4 * (restarts + 1)))
  const entries = []
  for (let key = new Uint8Array(0); reader.remaining > 0;) {
    const [shared, keyBytes, valueBytes] = [reader.varint(), reader.varint(), reader.varint()]
    key = Buffer.concat([key.subarray(0, shared), reader.view(keyBytes)])
    entries.push({ key, value: reader.view(valueBytes) })
  }
  return entries
}

/** Returns the writes in a block, or undefined if it is not a data block. */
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
