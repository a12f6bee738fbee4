/** A shared buffer for many small blocks, because allocating a buffer per block costs more than writing it. */
import { Writer } from './writer.ts'

interface Viewed {
  readonly bytes: Uint8Array
  /** Caches `bytes.buffer`, because engines do not inline that getter. */
  readonly buffer: ArrayBufferLike
}

export class Slab {
  declare readonly writer: Writer
  #viewed: Viewed | undefined

  constructor(size: number) {
    this.writer = new Writer(size)
  }

  /** Returns the offset for the next block. Starts a new buffer once this one is 75% full, so that most blocks fit. */
  begin(sizeMax: number): number {
    const { writer } = this
    const { length } = writer.bytes
    if (writer.length > length * 0.75) this.renew(Math.min(sizeMax, 2 * length))
    return writer.length
  }

  /** Switches to a new buffer. Blocks in the old one stay valid. */
  renew(size: number): void {
    this.writer.bytes = new Uint8Array(size)
    this.writer.length = 0
    // Reset both cached views so that the old buffer can be garbage-collected.
    this.writer.view()
    this.#viewed = undefined
  }

  /** Returns a view of the bytes written since offset `from`. */
  since(from: number): Uint8Array {
    const { bytes, length } = this.writer
    if (this.#viewed?.bytes !== bytes) this.#viewed = { bytes, buffer: bytes.buffer }
    return new Uint8Array(this.#viewed.buffer, from, length - from)
  }
}
