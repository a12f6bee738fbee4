/** Counts collection entries in encoded data, so that a server can estimate its memory without decoding it. */
import { Reader } from '../codec/reader.ts'
import { containerDepthMax } from '../limits.ts'
import * as tags from '../types/tag-numbers.ts'
import { openChange } from './change.ts'
import { isSnapshot, readPreamble } from './snapshot.ts'

/**
 * Counts the plain map values and the `orSet` elements in a change or snapshot, except those nested in another
 * collection. Throws `CORE_DECODE_*`.
 */
export function countEntries(bytes: Uint8Array): number {
  return countIn(isSnapshot(bytes) ? readPreamble(bytes).reader : new Reader(bytes, openChange(bytes).payloadAt), 0)
}

function countIn(struct: Reader, depth: number): number {
  let entries = 0
  for (let left = struct.count(3); left > 0; left -= 1) {
    struct.skip(struct.varint())
    const tag = struct.byte()
    const body = new Reader(struct.view(struct.varint()))
    if (tag === tags.ormap || tag === tags.orset) entries += body.varint()
    else if (tag === tags.struct && depth < containerDepthMax) entries += countIn(body, depth + 1)
  }
  return entries
}
