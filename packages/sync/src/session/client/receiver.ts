/** Receives one document's payloads: reassembles chunks, expands delta encoding and grants flow-control credit. */

import { type ChangeRecord, encodeBundle, isShortBundle, type ShortBundleReader } from '@joinery/core'
import { Assembly } from '../wire/assembly.ts'
import type { Chunk, Resume, Update } from '../wire/frames.ts'
import type { DocumentSession } from './remote-types.ts'
import type { ShortBundles } from './short-bundles.ts'

/** Maximum size of a document that a client downloads. */
export const TRANSFER_BYTES_MAX = 268_435_456

type Received = Pick<Update, 'version' | 'payload'>

export interface Restored {
  /** A full bundle or snapshot. */
  readonly payload: Uint8Array
  /** The bundle's decoded changes, if available as a by-product of delta decoding. */
  readonly records: readonly ChangeRecord[] | undefined
}

export class Receiver {
  /** Expands delta-encoded bundles, using the changes received on the current connection. */
  #restorer: ShortBundleReader | undefined
  #transfer: Assembly | undefined
  #takenBytes = 0
  #windowBytes = 0
  #creditedBytes = 0

  /** Resets the state for a new connection with the given flow-control window. */
  begin(windowBytes: number, short?: ShortBundles): void {
    this.#restorer = short && new short.Reader()
    this.#windowBytes = windowBytes
    this.#takenBytes = 0
    this.#creditedBytes = 0
  }

  /** Where to resume an interrupted transfer, if there is one. */
  get resume(): Resume | undefined {
    return this.#transfer?.name ? { transfer: this.#transfer.name, offset: this.#transfer.offset } : undefined
  }

  /** Download progress of the current chunked payload, if any. */
  get progress(): { readonly bytes: number; readonly total: number } | undefined {
    return this.#transfer && { bytes: this.#transfer.offset, total: this.#transfer.bytes.length }
  }

  /** Inflates and expands a payload into a full bundle or snapshot. */
  restore({ version, payload }: Received, packer: DocumentSession['packer']): Restored {
    const unpacked = packer?.unpack(payload, TRANSFER_BYTES_MAX) ?? payload
    if (!this.#restorer || !isShortBundle(unpacked)) return { payload: unpacked, records: undefined }
    const records = this.#restorer.readRecords(unpacked, version)
    return { payload: encodeBundle(records.map(({ bytes }) => bytes)), records }
  }

  /** Adds a chunk. Returns the complete payload after the last one. */
  join(frame: Chunk): Received | undefined {
    const { transfer, total, version } = frame
    // A new transfer has started, so discard any partial data of the previous one.
    if (this.#transfer?.name !== transfer || frame.offset === 0) {
      this.#transfer = new Assembly(transfer, total, TRANSFER_BYTES_MAX)
    }
    const assembly = this.#transfer
    // Clear the transfer first, so that it starts over if an invalid chunk throws and closes the connection.
    this.#transfer = undefined
    assembly.add(frame)
    if (assembly.isWhole) return { version, payload: assembly.bytes }
    this.#transfer = assembly
    return undefined
  }

  /** Counts consumed bytes. Returns the total to send as credit once half of the window is used. */
  taken(bytes: number): number | undefined {
    this.#takenBytes += bytes
    if (this.#takenBytes - this.#creditedBytes < this.#windowBytes / 2) return undefined
    this.#creditedBytes = this.#takenBytes
    return this.#takenBytes
  }
}
