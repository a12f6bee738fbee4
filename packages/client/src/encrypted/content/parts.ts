/** A part is the decrypted body of an envelope: some changes of the document, or a snapshot of it. */
import {
  type ChangeRecord,
  openSnapshot,
  Reader,
  ShortBundleReader,
  ShortBundleWriter,
  type VersionVector,
  Writer,
} from '@joinery/core'
import { batches } from '@joinery/core/internal'

/** Devices may create a document independently, so its changes all name the same incarnation. */
export const INCARNATION = 'e'

export interface Changes {
  /** A `pack` has changes that were collected from other envelopes, so its signer is not their author. */
  readonly kind: 'changes' | 'pack'
  readonly records: readonly ChangeRecord[]
}

export interface Snapshot {
  readonly kind: 'snapshot'
  /** The device that made the snapshot. */
  readonly device: string
  readonly madeAtMs: number
  readonly bytes: Uint8Array
  readonly version: VersionVector
}

export type Part = Changes | Snapshot

/** Few enough for typing to stay below `limits.shortBundleBytesMax`. */
const BUNDLE_CHANGES = 200
const DEVICE_BYTES_MAX = 64

export function encodePart(part: Part): Uint8Array {
  const writer = new Writer()
  if (part.kind === 'snapshot') {
    writer.string(part.device)
    writer.varint(Math.floor(part.madeAtMs))
    writer.append(part.bytes)
    return writer.finish()
  }
  const bundles = new ShortBundleWriter()
  for (const records of batches(part.records, BUNDLE_CHANGES)) {
    const { bytes } = bundles.write(records)
    writer.varint(bytes.length)
    writer.append(bytes)
  }
  return writer.finish()
}

/** Throws `CoreError`. */
export function decodePart(kind: Part['kind'], body: Uint8Array): Part {
  const reader = new Reader(body)
  if (kind === 'snapshot') {
    const [device, madeAtMs, bytes] = [reader.string(DEVICE_BYTES_MAX), reader.varint(), reader.view(reader.remaining)]
    return { kind, device, madeAtMs, bytes, version: openSnapshot(bytes).version }
  }
  const bundles = new ShortBundleReader()
  const records: (readonly ChangeRecord[])[] = []
  while (reader.remaining > 0) records.push(bundles.readRecords(reader.view(reader.count())))
  return { kind, records: records.flat() }
}
