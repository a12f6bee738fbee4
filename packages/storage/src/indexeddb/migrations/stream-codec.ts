/** Decompresses the snapshots of format 4. */
import type { Codec } from '../../common/compression.ts'

/** Input chunk size. Browsers process a whole chunk before yielding output, which can be 1000 times larger. */
const PIECE_BYTES = 16_384

function piped(bytes: Uint8Array, through: GenericTransformStream): ReadableStream<Uint8Array> {
  let at = 0
  return new ReadableStream({
    pull(source) {
      source.enqueue(bytes.subarray(at, at + PIECE_BYTES))
      at += PIECE_BYTES
      if (at >= bytes.length) source.close()
    },
  }).pipeThrough(through)
}

export const streamCodec: Pick<Codec, 'inflate'> = {
  async inflate(bytes, bytesMax) {
    const plain = new Uint8Array(bytesMax)
    let length = 0
    const write = (piece: Uint8Array): void => {
      // Throws if the output exceeds `bytesMax`, which cancels the stream.
      plain.set(piece, length)
      length += piece.length
    }
    await piped(bytes, new DecompressionStream('deflate')).pipeTo(new WritableStream({ write }))
    return plain.subarray(0, length)
  },
}
