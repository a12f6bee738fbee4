import type { Readable } from 'node:stream'

/** Reads a control response: lines of JSON, optionally followed by the bytes of an archive. */
export interface Incoming {
  /** Returns the next line without its newline. Throws if it exceeds `bytesMax` or the stream ends first. */
  line(bytesMax: number): Promise<string>
  /** Yields the remaining bytes, up to `endByte` if it occurs. */
  rest(endByte: number): AsyncGenerator<Uint8Array, void, undefined>
}

const NEWLINE = 0x0a

export function incoming(answer: Readable): Incoming {
  const chunks = answer.iterator({ destroyOnReturn: false }) as AsyncIterator<Uint8Array>
  let left: Uint8Array | undefined
  /** Returns the buffered remainder of the last chunk, or else reads the next chunk. */
  const next = async (): Promise<Uint8Array | undefined> => {
    const chunk = left
    left = undefined
    if (chunk !== undefined) return chunk
    const read = await chunks.next()
    return read.done ? undefined : read.value
  }
  return {
    async line(bytesMax) {
      const parts: Uint8Array[] = []
      let bytes = 0
      for (;;) {
        const chunk = await next()
        if (chunk === undefined)
          throw new Error('the control connection closed before a complete response line arrived')
        const end = chunk.indexOf(NEWLINE)
        const part = end < 0 ? chunk : chunk.subarray(0, end)
        bytes += part.byteLength
        if (bytes > bytesMax) throw new Error(`the control message exceeds the limit of ${bytesMax} bytes`)
        parts.push(part)
        if (end < 0) continue
        left = chunk.subarray(end + 1)
        return Buffer.concat(parts).toString('utf8')
      }
    },
    async *rest(endByte) {
      for (let chunk = await next(); chunk !== undefined; chunk = await next()) {
        const end = chunk.indexOf(endByte)
        if (end >= 0) left = chunk.subarray(end + 1)
        const part = end < 0 ? chunk : chunk.subarray(0, end)
        if (part.byteLength > 0) yield part
        if (end >= 0) return
      }
    },
  }
}
