/**
 * An uploaded part may overlap stored bytes. Which bytes are correct is unknown until the whole file is hashed, so the
 * newer bytes win. Otherwise an earlier upload with wrong bytes could corrupt a correct one.
 */
import { endOf, type Piece } from './pieces.ts'

export interface Part {
  readonly from: number
  readonly content: AsyncIterable<Uint8Array>
}

/**
 * Skips uploaded bytes that are already stored. The result starts at the first piece that differs, or after `pieces`.
 * @param pieces the stored prefix of the file. The part must not start beyond its end.
 */
export async function withoutKnown(
  { from, content }: Part,
  pieces: readonly Piece[],
  read: (piece: Piece) => Promise<Uint8Array>,
): Promise<Part> {
  const chunks = content[Symbol.asyncIterator]()
  const rest = { [Symbol.asyncIterator]: () => chunks }
  const end = endOf(pieces)
  let chunk: Uint8Array = new Uint8Array()
  for (const piece of pieces.filter(({ start, length }) => start + length > from)) {
    const stored = await read(piece)
    for (let at = Math.max(0, from - piece.start); at < piece.length;) {
      if (chunk.length === 0) {
        const next = await chunks.next()
        if (next.done) return { from: end, content: rest }
        chunk = next.value
      }
      const repeated = chunk.subarray(0, piece.length - at)
      if (Buffer.compare(repeated, stored.subarray(at, at + repeated.length)) !== 0) {
        return { from: piece.start, content: joined([stored.subarray(0, at), chunk], rest) }
      }
      at += repeated.length
      chunk = chunk.subarray(repeated.length)
    }
  }
  return { from: end, content: joined([chunk], rest) }
}

async function* joined(first: readonly Uint8Array[], rest: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  yield* first
  yield* rest
}
