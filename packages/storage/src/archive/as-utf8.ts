/** Converts archives that an editor or shell saved as UTF-16 back to UTF-8, so that their checksums match again. */

const marks: readonly (readonly [string, readonly number[]])[] = [
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
]
const MARK_BYTES_MAX = 3

/** Converts text to UTF-8 without a byte order mark. Decoding errors are caught later by the line checksums. */
export async function* asUtf8(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  let begin: Uint8Array | undefined = new Uint8Array()
  let decoder: InstanceType<typeof TextDecoder> | undefined
  const plain = (chunk: Uint8Array): Uint8Array =>
    decoder === undefined ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }))
  const started = (first: Uint8Array): Uint8Array => {
    const [encoding, mark = []] = marks.find(([, bytes]) => bytes.every((byte, i) => first[i] === byte)) ?? []
    if (encoding !== undefined && encoding !== 'utf-8') decoder = new TextDecoder(encoding)
    return plain(first.subarray(mark.length))
  }
  for await (const chunk of chunks) {
    if (begin === undefined) yield plain(chunk)
    else {
      begin = Buffer.concat([begin, chunk])
      if (begin.length < MARK_BYTES_MAX) continue
      yield started(begin)
      begin = undefined
    }
  }
  if (begin !== undefined) yield started(begin)
}
