/** A buffer that many small blocks are written to, because a buffer for each would cost more than writing it. */
import { Writer } from './writer.ts'

export class Slab {
  declare readonly writer: Writer
  /** The writer's bytes when they were last viewed. Engines do not inline the getter of their buffer. */
  #bytes: Uint8Array | undefined
  #buffer!: ArrayBufferLike
  #view!: DataView

  constructor(size: number) {
    this.writer = new Writer(size)
  }

  /** Returns where the next block begins. In the last quarter it starts a new buffer, so that most blocks fit. */
  begin(sizeMax: number): number {
    const { writer } = this
    const { length } = writer.bytes
    if (writer.length > length * 0.75) {
      writer.bytes = new Uint8Array(Math.min(sizeMax, 2 * length))
      writer.length = 0
    }
    return writer.length
  }

  /** A view of the whole buffer. */
  view(): DataView {
    if (this.#bytes !== this.writer.bytes) {
      this.#bytes = this.writer.bytes
      this.#buffer = this.#bytes.buffer
      this.#view = new DataView(this.#buffer)
    }
    return this.#view
  }

  /** A view of what was written from an offset on. */
  since(from: number): Uint8Array {
    this.view()
    return new Uint8Array(this.#buffer, from, this.writer.length - from)
  }
}
