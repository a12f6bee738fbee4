/**
 * The UTF-16 code units of an editable text. While the text is pure ASCII, each unit takes one byte, which is also its
 * encoded form. The first non-ASCII unit widens the whole buffer to two bytes per unit.
 */
import { readUtf8, writeAscii } from '../../codec/utf8.ts'
import type { Writer } from '../../codec/writer.ts'
import { textOfUnits } from '../../codec/wtf8.ts'
import { ChunkedBuffer } from './chunked-buffer.ts'

type Units = Uint8Array | Uint16Array

/** Code units per chunk. Shifting a whole chunk takes about as long as a few edits. */
const CHUNK_UNITS = 65_536

const bytesOf = (length: number): Units => new Uint8Array(length)

/** The minimum length at which a native copy is faster than a loop. */
const COPIED_MIN = 128

export class UnitBuffer {
  #units = new ChunkedBuffer<number, Units>(CHUNK_UNITS, bytesOf)
  /** Whether all units are ASCII. */
  ascii = true

  constructor(text: string) {
    this.insert(0, text, 0, text.length)
  }

  /** Inserts `count` code units of `text`, starting at offset `from`. */
  insert(position: number, text: string, from: number, count: number): void {
    const unit = text.charCodeAt(from)
    if (count === 1 && (unit < 128 || !this.ascii)) {
      this.#units.insertOne(position, unit)
    } else this.#insertAll(position, text, from, count)
  }

  /** The slow path of `insert`. It is separate because its closure would make every `insert` allocate a context. */
  #insertAll(position: number, text: string, from: number, count: number): void {
    let fits = true
    this.#units.insert(position, count, (units, at, first, size) => {
      const start = from + first
      if (this.ascii && size >= COPIED_MIN) {
        const into = (units as Uint8Array).subarray(at, at + size)
        if (!writeAscii(text.slice(start, start + size), into)) fits = false
        return
      }
      let all = 0
      for (let i = 0; i < size; i += 1) {
        const unit = text.charCodeAt(start + i)
        all |= unit
        units[at + i] = unit
      }
      if (all > 127 && this.ascii) fits = false
    })
    if (fits) return
    this.#units.delete(position, count)
    this.#widen()
    this.insert(position, text, from, count)
  }

  #widen(): void {
    const text = this.slice(0, this.#units.length)
    this.#units = new ChunkedBuffer<number, Units>(CHUNK_UNITS, (length) => new Uint16Array(length))
    this.ascii = false
    this.insert(0, text, 0, text.length)
  }

  delete(position: number, count: number): void {
    this.#units.delete(position, count)
  }

  /** Returns the UTF-16 code unit at a position. */
  unit(position: number): number {
    return this.#units.get(position)
  }

  slice(from: number, to: number): string {
    let text = ''
    this.#units.stretches(from, to, (units, start, end) => {
      text += this.ascii ? readUtf8(units as Uint8Array, start, end) : textOfUnits(units as Uint16Array, start, end)
    })
    return text
  }

  /** Writes a range as a length-prefixed string. Writes nothing and returns false unless the buffer is ASCII. */
  write(writer: Writer, from: number, count: number): boolean {
    if (!this.ascii) return false
    writer.varint(count)
    if (count < COPIED_MIN) {
      for (let i = from; i < from + count; i += 1) writer.byte(this.#units.get(i))
      return true
    }
    this.#units.stretches(from, from + count, (units, start, end) =>
      writer.append((units as Uint8Array).subarray(start, end)),
    )
    return true
  }
}
