/** Several changes in one block, in causal order: `kind  count  blocks`. */

import { writeBlock } from '../codec/numbers.ts'
import { Reader } from '../codec/reader.ts'
import { Writer } from '../codec/writer.ts'
import { KIND_BUNDLE, readKind } from '../kernel/frame.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { type ChangeHeader, openChange } from './change.ts'
import type { ApplyResult } from './doc-types.ts'

/** The minimum size of a change with its length prefix, assuming one-byte names and numbers. */
const CHANGE_BYTES_MIN = 32

/** Combines encoded changes into one message that `doc.apply` accepts. */
export function encodeBundle(changes: readonly Uint8Array[]): Uint8Array {
  const writer = Writer.take()
  writer.reserve(changes.reduce((sum, bytes) => sum + bytes.length + 5, 16))
  writer.byte(KIND_BUNDLE)
  writer.varint(changes.length)
  for (const bytes of changes) writeBlock(writer, bytes)
  const bundle = writer.finish()
  writer.release()
  return bundle
}

/** Returns the encoded changes in a bundle, as views of its bytes. */
export function readBundle(bytes: Uint8Array): Uint8Array[] {
  return [...changesIn(bytes)]
}

/** Returns the changes in a bundle, or else the change or snapshot itself. */
export const unbundled = (bytes: Uint8Array): Uint8Array[] => (bytes[0] === KIND_BUNDLE ? readBundle(bytes) : [bytes])

/** Returns the change in a single-change bundle (the common case), or undefined for other bundles. */
export function onlyChangeIn(bytes: Uint8Array): Uint8Array | undefined {
  if (bytes[1] !== 1) return undefined
  const reader = new Reader(bytes, 2)
  return reader.varint() === reader.remaining ? bytes.subarray(reader.at) : undefined
}

/** Validates a bundle's framing, then yields a view of each change. Collecting the views would slow large bundles. */
export function* changesIn(bytes: Uint8Array): Generator<Uint8Array, undefined> {
  const reader = new Reader(bytes)
  if (readKind(reader) !== KIND_BUNDLE) reader.invalid(explain('unexpected type'))
  const count = reader.count(CHANGE_BYTES_MIN)
  const { at } = reader
  for (let left = count; left > 0; left -= 1) reader.skip(reader.varint(limits.changeBytesMax))
  reader.finish()
  reader.at = at
  while (reader.remaining > 0) yield reader.view(reader.varint())
}

/** Returns `rest` with the `inOrder` changes prepended to `applied`. Their headers are decoded lazily. */
export function batchResult(inOrder: () => Uint8Array[], rest: ApplyResult): ApplyResult {
  let headers: readonly ChangeHeader[] | undefined
  return {
    ...rest,
    changed: true,
    get applied() {
      headers ??= [...inOrder().map((change) => openChange(change).header), ...rest.applied]
      return headers
    },
  }
}
