/**
 * The content of a journal file: `MAGIC`, then one record per transaction. Numbers are little-endian, and those of
 * 8 bytes are doubles.
 *
 *      record   | checksum (4) | length (4) | transaction (8) | entry… |
 *      entry    | document (8) | tenant (8) | version (8) | position (8) | checksum (4) | change | attributes |
 *
 * A change and its attributes each start with their length (4). A record's checksum covers the rest of the record and
 * the previous checksum, and the chain starts with the store's fence token. It therefore ends at a torn record, at the
 * remains of an earlier pass through the file, and in the journal of another store.
 */
import type { LogEntry } from '@joinery/sync'
import { checksum, entryChecksum } from '../../common/checksums.ts'
import type { RowIds } from '../transaction.ts'

export const MAGIC: Buffer = Buffer.from('JNRYJRN1', 'latin1')
const RECORD_BYTES = 16
const ENTRY_BYTES = 44

/** The entries of one commit. */
export interface Append {
  readonly ids: RowIds
  readonly entries: readonly LogEntry[]
}

/** An entry as the table `log` stores it. */
export interface EntryRow extends RowIds {
  readonly version: number
  readonly position: number
  readonly checksum: number
  readonly change: Uint8Array
  readonly attributes: Uint8Array
}

export interface JournalRecord {
  readonly transaction: number
  readonly rows: readonly EntryRow[]
}

export class Records {
  readonly #bytes: Buffer
  readonly #view: DataView
  #end: number = MAGIC.length
  #chain = 0

  /** Finds the intact records in the content of a file. */
  constructor(bytes: Buffer, token: Uint8Array) {
    this.#bytes = bytes
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    this.rewind(token)
    while (this.#end + RECORD_BYTES <= bytes.length) {
      const end = this.#endOf(this.#end)
      if (end < this.#end + RECORD_BYTES || end > bytes.length) break
      const sum = this.#checksumUpTo(end)
      if (sum !== this.#view.getUint32(this.#end, true)) break
      this.#chain = sum
      this.#end = end
    }
  }

  /** The offset after the last record. */
  get end(): number {
    return this.#end
  }

  /** Drops all records. */
  rewind(token: Uint8Array): void {
    this.#end = MAGIC.length
    this.#chain = checksum([], [], token)
  }

  /** Adds a record and returns its bytes, or undefined if it does not fit. */
  add(transaction: number, appends: readonly Append[]): Uint8Array | undefined {
    const start = this.#end
    let end = start + RECORD_BYTES
    for (const { ids, entries } of appends) {
      for (const entry of entries) {
        // UTF-8 needs at most three bytes for each UTF-16 unit.
        if (end + ENTRY_BYTES + entry.change.length + 3 * entry.attributes.length > this.#bytes.length) return undefined
        end = this.#putEntry(end, ids, entry)
      }
    }
    this.#view.setUint32(start + 4, end - start, true)
    this.#view.setFloat64(start + 8, transaction, true)
    const sum = this.#checksumUpTo(end)
    this.#view.setUint32(start, sum, true)
    this.#chain = sum
    this.#end = end
    return this.#bytes.subarray(start, end)
  }

  all(): JournalRecord[] {
    return decodeRecords(this.#bytes.subarray(MAGIC.length, this.#end))
  }

  /** Returns a copy of the records between two offsets. */
  slice(from: number, to: number): Uint8Array {
    return new Uint8Array(this.#bytes.subarray(from, to))
  }

  /** Returns the records after a transaction, or undefined if they do not start with the next one. */
  following(transaction: number): JournalRecord[] | undefined {
    const later = this.all().filter((record) => record.transaction > transaction)
    return later.length === 0 || later[0]?.transaction === transaction + 1 ? later : undefined
  }

  #putEntry(at: number, { document, tenant }: RowIds, entry: LogEntry): number {
    const view = this.#view
    view.setFloat64(at, document, true)
    view.setFloat64(at + 8, tenant, true)
    view.setFloat64(at + 16, entry.version, true)
    view.setFloat64(at + 24, entry.position, true)
    view.setUint32(at + 32, entryChecksum(entry), true)
    view.setUint32(at + 36, entry.change.length, true)
    this.#bytes.set(entry.change, at + 40)
    const textAt = at + ENTRY_BYTES + entry.change.length
    const textBytes = this.#bytes.write(entry.attributes, textAt)
    view.setUint32(textAt - 4, textBytes, true)
    return textAt + textBytes
  }

  #endOf(offset: number): number {
    return offset + this.#view.getUint32(offset + 4, true)
  }

  #checksumUpTo(end: number): number {
    return checksum([this.#chain], [], this.#bytes.subarray(this.#end + 4, end))
  }
}

/** Decodes whole records, whose checksums have been verified. The rows refer to `bytes`. */
export function decodeRecords(bytes: Uint8Array): JournalRecord[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const blockAt = (at: number) => bytes.subarray(at + 4, at + 4 + view.getUint32(at, true))
  const records: JournalRecord[] = []
  for (let at = 0; at < bytes.length;) {
    const end = at + view.getUint32(at + 4, true)
    const rows: EntryRow[] = []
    records.push({ transaction: view.getFloat64(at + 8, true), rows })
    for (at += RECORD_BYTES; at < end;) {
      const change = blockAt(at + 36)
      const attributes = blockAt(at + 40 + change.length)
      rows.push({
        document: view.getFloat64(at, true),
        tenant: view.getFloat64(at + 8, true),
        version: view.getFloat64(at + 16, true),
        position: view.getFloat64(at + 24, true),
        checksum: view.getUint32(at + 32, true),
        change,
        attributes,
      })
      at += ENTRY_BYTES + change.length + attributes.length
    }
  }
  return records
}
