/** A buffer that many small blocks are written to, because a buffer for each would cost more than writing it. */
import { Writer } from './writer.ts'

interface Viewed {
  readonly bytes: Uint8Array
  /** Kept, because engines do not inline its getter. */
  readonly buffer: ArrayBufferLike
}

export class Slab {
  declare readonly writer: Writer
  #viewed: Viewed | undefined

  constructor(size: number) {
    this.writer = new Writer(size)
  }

  /** Returns where the next block begins. In the last quarter it starts a new buffer, so that most blocks fit. */
  begin(sizeMax: number): number {
    const { writer } = this
    const { length } = writer.bytes
    if (writer.length > length * 0.75) this.renew(Math.min(sizeMax, 2 * length))
    return writer.length
  }

  /** Continues in a new buffer. Blocks in the old one stay valid. */
  renew(size: number): void {
    this.writer.bytes = new Uint8Array(size)
    this.writer.length = 0
    // Neither view may keep the old buffer in memory.
    this.writer.view()
    this.#viewed = undefined
  }

  /** A view of what was written from an offset on. */
  since(from: number): Uint8Array {
    const { bytes, length } = this.writer
    if (this.#viewed?.bytes !== bytes) this.#viewed = { bytes, buffer: bytes.buffer }
    return new Uint8Array(this.#viewed.buffer, from, length - from)
  }
}
