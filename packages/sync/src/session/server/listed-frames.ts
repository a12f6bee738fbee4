/** Splits the list of documents that a client may open into frames. */
import type { Listed } from '../wire/frames.ts'
import { frameOverheadBytes } from '../wire/limits.ts'

/** Maximum UTF-8 bytes per UTF-16 code unit. */
const BYTES_PER_UNIT = 3
/** Overhead per entry, for the length prefixes and the role. */
const BESIDE_BYTES = 8

export function* listedFrames(
  { isFirst, documents, refusal }: Omit<Listed, 'kind' | 'isLast'>,
  frameBytesMax: number,
): Generator<Listed> {
  const bytesMax = frameBytesMax - frameOverheadBytes
  let [from, bytes] = [0, 0]
  for (const [i, { id, type }] of documents.entries()) {
    const size = BYTES_PER_UNIT * (id.length + type.length) + BESIDE_BYTES
    if (bytes > 0 && bytes + size > bytesMax) {
      yield {
        kind: 'listed',
        isFirst: isFirst && from === 0,
        isLast: false,
        documents: documents.slice(from, i),
        refusal,
      }
      from = i
      bytes = 0
    }
    bytes += size
  }
  yield { kind: 'listed', isFirst: isFirst && from === 0, isLast: true, documents: documents.slice(from), refusal }
}
