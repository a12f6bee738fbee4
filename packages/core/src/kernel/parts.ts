/** Encodes nested containers as length-prefixed parts, so that a build can skip types that it does not know. */

import { Reader } from '../codec/reader.ts'
import type { Writer } from '../codec/writer.ts'
import * as limits from '../limits.ts'
import { explain } from '../platform/platform.ts'
import { Decoder } from './codec.ts'
import * as $ from './members.ts'
import type { Site } from './site.ts'

/** Starts a length-prefixed section and returns the offset of its body. `endPart` fills in the length. */
export function beginPart(writer: Writer): number {
  writer.byte(0)
  return writer.length
}

export function endPart(writer: Writer, body: number): void {
  writer.prefix(body - 1, body, writer.length - body)
}

/** Reads a nested container and checks that its content matches its length prefix. */
export function readPart<T>(input: Decoder, content: { [$.read](input: Decoder): T }): T {
  const { reader } = input
  const size = reader.varint()
  if (size > reader.remaining) reader.invalid('invalid length')
  input.depth += 1
  if (input.depth > limits.containerDepthMax) reader.invalid(explain('nested too deeply'))
  const end = reader.at + size
  const outer = input.partEnd
  input.partEnd = end
  const part = content[$.read](input)
  input.partEnd = outer
  input.depth -= 1
  if (reader.at !== end) reader.invalid('invalid length')
  return part
}

/** Checks that (name, type) pairs are unique and, in a full state, sorted by name (code units), then type. */
export class ListOrder {
  readonly #reader: Reader
  readonly #ascending: boolean
  #name: string | undefined
  #tag = 0
  #passed: Set<string> | undefined

  constructor(reader: Reader, ascending: boolean) {
    this.#reader = reader
    this.#ascending = ascending
  }

  /** Throws if a field is out of order or listed twice. */
  pass(name: string, tag: number): void {
    const last = this.#name
    const lastTag = this.#tag
    this.#name = name
    this.#tag = tag
    // Most changes touch only one field, so do not allocate the set until a second field is read.
    if (last === undefined) return
    if (this.#ascending) {
      if (name < last || (name === last && tag <= lastTag)) this.#reader.invalid(explain('unsorted keys'))
      return
    }
    this.#passed ??= new Set([partKey(last, lastTag)])
    const key = partKey(name, tag)
    if (this.#passed.has(key)) this.#reader.invalid(explain('duplicate key'))
    this.#passed.add(key)
  }
}

/** Whether a part continues after its body. A part that a state omits is read as zeros. */
export const hasExtension = ({ reader, partEnd, format }: Decoder): boolean =>
  format > 1 && reader.at < partEnd && reader.bytes[reader.at] !== 0

/** Skips a nested container whose type this build does not know. */
export function skipPart(input: Decoder): void {
  input.reader.skip(input.reader.varint())
  input.opaque = true
}

/**
 * Returns a decoder for an empty part with the same frame, used for containers that a full state omits. Every type
 * decodes zeros as its empty state.
 */
export function emptyPart<S extends Site>(input: Decoder<S>): Decoder<S> {
  return new Decoder(new Reader(ZEROS), input.site, input)
}

export function partKey(name: string, tag: number): string {
  return `${tag}/${name}`
}

/** Enough zeros for the empty state of any type. */
const ZEROS = new Uint8Array(16)

/** Skips the extension behind a body that was read without creating a container. */
export function skipExtension(input: Decoder): void {
  if (hasExtension(input)) input.reader.at = input.partEnd
}
