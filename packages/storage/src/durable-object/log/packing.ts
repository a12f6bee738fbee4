/**
 * Packs consecutive entries of a document into one row of the log. This layout and `BLOCK_POSITIONS` never change.
 *
 * A packed row has the version and position of its first entry, and the number of its entries in `young`, which is NULL
 * in other rows. `change` holds the changes one after the other. `attributes` holds, for each entry, its distance from
 * the row's position (1 byte), its checksum (4), the lengths of its change and attributes (2 each), and its attributes.
 */
import { joined, joinedLength } from '../parts.ts'
import type { ObjectSql } from '../platform.ts'

/** A row never reaches beyond its block of positions, so the entries of a block are in the rows that begin in it. */
export const BLOCK_POSITIONS = 128
/** Every append rewrites the whole row. */
const ROW_BYTES_MAX = 16_384
const HEADER_BYTES = 9

/** An entry as it would be stored alone. An `ArrayBuffer` is a column as it was read, and so may refer to parts. */
export interface Entry<Bytes = Uint8Array | ArrayBuffer> {
  readonly document: number
  readonly version: number
  readonly tenant: number
  readonly position: number
  readonly ends: Bytes | null
  readonly checksum: number
  readonly attributes: Bytes
  readonly change: Bytes
}

export interface Row<Bytes = ArrayBuffer> extends Entry<Bytes> {
  readonly young: number | null
}

export const blockOf = (position: number): number => position - (position % BLOCK_POSITIONS)

/** The length of a value once it is loaded. */
export const lengthOf = (value: Uint8Array | ArrayBuffer): number =>
  value instanceof ArrayBuffer ? joinedLength(new Uint8Array(value)) : value.length

const bytesOf = ({ change, attributes }: Entry): number => HEADER_BYTES + lengthOf(change) + lengthOf(attributes)

/** Divides a document's entries into groups that each fit into a row. Tombstones stay alone. */
export function inRows<E extends Entry>(entries: readonly E[]): E[][] {
  const rows: E[][] = []
  let bytes = 0
  for (const [i, entry] of entries.entries()) {
    bytes += bytesOf(entry)
    if (i > 0 && bytes <= ROW_BYTES_MAX && mayFollow(entries[i - 1]!, entry)) rows.at(-1)!.push(entry)
    else {
      rows.push([entry])
      bytes = bytesOf(entry)
    }
  }
  return rows
}

function mayFollow(last: Entry, next: Entry): boolean {
  const isInOrder = next.version === last.version + 1 && next.position > last.position
  return isInOrder && blockOf(next.position) === blockOf(last.position) && !last.ends && !next.ends
}

/** Returns the row for one group of `inRows`. */
export function pack(entries: readonly Entry<Uint8Array>[]): Row<Uint8Array> {
  const first = entries[0]!
  if (entries.length === 1) return { young: null, ...first }
  const described = entries.flatMap(({ position, checksum, change, attributes }) => {
    const header = Buffer.alloc(HEADER_BYTES)
    header.writeUInt8(position - first.position, 0)
    header.writeUInt32BE(checksum, 1)
    header.writeUInt16BE(change.length, 5)
    header.writeUInt16BE(attributes.length, 7)
    return [header, attributes]
  })
  const change = Buffer.concat(entries.map((entry) => entry.change))
  return { young: entries.length, ...first, checksum: 0, attributes: Buffer.concat(described), change }
}

/** Returns the entries of a row, with its other columns. In a damaged row, their checksums do not match. */
export function unpack<R extends Row>(sql: ObjectSql, { young, ...row }: R): (Omit<R, keyof Row> & Entry)[] {
  const plain = row as Omit<R, keyof Row> & Entry<ArrayBuffer>
  if (young === null) return [plain]
  const changes = joined(sql, new Uint8Array(plain.change))
  const described = joined(sql, new Uint8Array(plain.attributes))
  const view = new DataView(described.buffer, described.byteOffset, described.length)
  let [at, changeAt] = [0, 0]
  return Array.from({ length: young }, (_, i) => {
    const version = plain.version + i
    if (at + HEADER_BYTES > described.length) return { ...plain, version }
    const [position, checksum] = [plain.position + view.getUint8(at), view.getUint32(at + 1)]
    const change = changes.subarray(changeAt, changeAt + view.getUint16(at + 5))
    const attributes = described.subarray(at + HEADER_BYTES, at + HEADER_BYTES + view.getUint16(at + 7))
    changeAt += change.length
    at += HEADER_BYTES + attributes.length
    return { ...plain, version, position, checksum, attributes, change }
  })
}
