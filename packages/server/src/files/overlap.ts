/**
 * A part may repeat bytes that have arrived before. Only the hash of the whole file tells which are right, so where they
 * differ the newer ones win: an earlier upload with wrong bytes must not spoil a correct one.
 */
import { endOf, type Piece } from './pieces.ts'

export interface Part {
  readonly from: number
  readonly content: AsyncIterable<Uint8Array>
}

/**
 * Returns what has to be stored of a part. It begins at the end of the pieces, or at the first piece that differs.
 * @param pieces the beginning of the file. The part does not begin after their end.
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
    for (let at = Math.max(0, from - piece.start); at < piece.length; ) {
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
