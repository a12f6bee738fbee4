/** Splits a request body into pieces. The bytes received so far are written even if the body is aborted. */
import { ServerError } from '../../errors.ts'
import type { Piece } from './pieces.ts'

export async function cutIntoPieces(
  content: AsyncIterable<Uint8Array>,
  { size, from, pieceBytesMax }: { readonly size: number; readonly from: number; readonly pieceBytesMax: number },
  write: (piece: Piece, bytes: Uint8Array) => Promise<void>,
): Promise<void> {
  // Copy chunks into one buffer: retaining many small chunks would use many times their size in memory.
  const buffer = Buffer.allocUnsafeSlow(Math.max(0, Math.min(pieceBytesMax, size - from)))
  let [start, length] = [from, 0]
  const flush = async (): Promise<void> => {
    if (length === 0) return
    await write({ start, length }, buffer.subarray(0, length))
    start += length
    length = 0
  }
  try {
    for await (const chunk of content) {
      if (start + length + chunk.length > size)
        throw new ServerError('BODY_INVALID', `the file exceeds its declared size of ${size} bytes`)
      for (let rest = chunk; rest.length > 0;) {
        const taken = rest.subarray(0, buffer.length - length)
        buffer.set(taken, length)
        length += taken.length
        rest = rest.subarray(taken.length)
        if (length === buffer.length) await flush()
      }
    }
  } finally {
    await flush()
  }
}
