/** Several changes in one block, in causal order: `kind  count  blocks`. */
import { writeBlock } from '../codec/blocks.ts'
import { plainBytes, Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { KIND_BUNDLE, readKind } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { type Change, type ChangeHeader, openChange } from './change.ts'
import type { ApplyResult } from './doc-types.ts'

/** The minimum size of a change with its length prefix, assuming one-byte names and numbers. */
const CHANGE_BYTES_MIN = 32

export function encodeBundle(changes: readonly Uint8Array[]): Uint8Array {
  const writer = new Writer(changes.reduce((sum, bytes) => sum + bytes.length + 5, 16))
  writer.byte(KIND_BUNDLE)
  writer.varint(changes.length)
  for (const bytes of changes) writeBlock(writer, bytes)
  return writer.finish()
}

/** Returns the encoded changes in a bundle, as views of its bytes. */
export function readBundle(bytes: Uint8Array): Uint8Array[] {
  const bounds = boundsIn(bytes)
  const plain = plainBytes(bytes)
  const changes: Uint8Array[] = []
  for (let i = 0; i < bounds.length; i += 2) changes.push(plain.subarray(bounds[i], bounds[i + 1]))
  return changes
}

/** Returns the offset of the change in a single-change bundle (the common case), or 0 for other bundles. */
export function onlyChangeAt(bytes: Uint8Array): number {
  if (bytes[1] !== 1) return 0
  const reader = new Reader(bytes, 2)
  const size = reader.varint()
  return size === reader.remaining ? reader.at : 0
}

/** Returns the start and end offset of each change. Creating views would cost more than reading most changes. */
export function boundsIn(bytes: Uint8Array): Int32Array {
  const reader = new Reader(bytes)
  if (readKind(reader) !== KIND_BUNDLE) reader.invalid('unexpected type')
  const bounds = new Int32Array(2 * reader.count(CHANGE_BYTES_MIN))
  for (let i = 0; i < bounds.length; i += 2) {
    const size = reader.varint(limits.changeBytesMax)
    bounds[i] = reader.at
    reader.skip(size)
    bounds[i + 1] = reader.at
  }
  reader.finish()
  return bounds
}

/** Returns the changes starting at `bounds[from]`. Copies their bytes, as they may stay buffered for a long time. */
export function changesIn(bundle: Uint8Array, bounds: Int32Array, from = 0): Change[] {
  const changes: Change[] = []
  for (let i = from; i < bounds.length; i += 2) changes.push(openChange(bundle.slice(bounds[i], bounds[i + 1])))
  return changes
}

/** Builds the result for a bundle whose first changes were applied one by one. Their headers are decoded lazily. */
export function bundleResult(bundle: Uint8Array, bounds: Int32Array, rest: ApplyResult): ApplyResult {
  let headers: readonly ChangeHeader[] | undefined
  return {
    ...rest,
    changed: true,
    get applied() {
      headers ??= [...changesIn(bundle, bounds).map(({ header }) => header), ...rest.applied]
      return headers
    },
  }
}
