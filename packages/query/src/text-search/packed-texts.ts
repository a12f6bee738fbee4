/**
 * The texts of a section's documents, in one buffer outside the JavaScript heap. Each minor garbage collection of V8
 * visits every page of the heap, so texts in strings would slow down everything else in the process.
 */
import { decodeUtf8, encodeUtf8 } from '@joinery/core'
import type { Texts } from './ranking.ts'

export class PackedTexts {
  readonly #bytes: Uint8Array
  readonly #ends: Uint32Array

  constructor(all: readonly Texts[]) {
    // JSON also preserves lone surrogates.
    const encoded = all.map((texts) => encodeUtf8(JSON.stringify(texts)))
    this.#bytes = new Uint8Array(encoded.reduce((sum, { length }) => sum + length, 0))
    this.#ends = new Uint32Array(all.length + 1)
    for (const [i, bytes] of encoded.entries()) {
      const start = this.#ends[i] as number
      this.#bytes.set(bytes, start)
      this.#ends[i + 1] = start + bytes.length
    }
  }

  at(i: number): Texts {
    return JSON.parse(decodeUtf8(this.#bytes.subarray(this.#ends[i], this.#ends[i + 1]))) as Texts
  }
}
