/** Building blocks of messages. Each codec pairs the writer and the reader for one kind of value. */
import { type ActorId, limits, type Reader, type Writer } from '@joinery/core'
import { readUint32, writeUint32 } from '@joinery/core/internal'
import type { Hash64 } from '../hash64.ts'
import { documentIdBytesMax, nodeIdBytesMax } from '../limits.ts'
import { readActor, readCount } from './fields.ts'
import type { IncarnationKey } from './messages.ts'

export interface Codec<T> {
  readonly write: (writer: Writer, value: T) => void
  /** Reads untrusted input, checking every count before using it. Throws `CORE_DECODE_*`. */
  readonly read: (reader: Reader) => T
}

export const varint = (max?: number): Codec<number> => ({
  write: (writer, value) => writer.varint(value),
  read: (reader) => reader.varint(max),
})

export const counter: Codec<number> = varint(limits.dotCounterMax)

export const text = (bytesMax: number): Codec<string> => ({
  write: (writer, value) => writer.string(value),
  read: (reader) => reader.string(bytesMax),
})

export const nodeId: Codec<string> = text(nodeIdBytesMax)

export const actor: Codec<ActorId> = { write: (writer, value) => writer.string(value), read: readActor }

export const flag: Codec<boolean> = {
  write: (writer, value) => writer.byte(value ? 1 : 0),
  read(reader) {
    const byte = reader.byte()
    if (byte > 1) reader.invalid('expected a flag of 0 or 1')
    return byte === 1
  },
}

/** Length-prefixed bytes. Reading returns a view into the message, not a copy. */
export const bytes = (max: number): Codec<Uint8Array> => ({
  write(writer, value) {
    writer.varint(value.length)
    writer.append(value)
  },
  read: (reader) => reader.view(reader.varint(max)),
})

/** Eight bytes, least significant first. */
export const hash: Codec<Hash64> = {
  write(writer, { high, low }) {
    writeUint32(writer, low)
    writeUint32(writer, high)
  },
  read(reader) {
    const low = readUint32(reader)
    return { high: readUint32(reader), low }
  },
}

/**
 * Codec for a document id and incarnation. Refuses an empty incarnation, because such a document could be created but
 * never loaded. Also refuses line feeds in the incarnation, because stores use a line feed as the separator.
 */
export const key: Codec<IncarnationKey> = {
  write(writer, { document, incarnation }) {
    writer.string(document)
    writer.string(incarnation)
  },
  read(reader) {
    const document = reader.string(documentIdBytesMax)
    const incarnation = reader.string(limits.incarnationBytesMax)
    const isValid = incarnation !== '' && !incarnation.includes('\n')
    return isValid ? { document, incarnation } : reader.invalid('empty or multi-line incarnation name')
  },
}

/** @param bytesEach minimum encoded size of an item, used to refuse counts that exceed the remaining input. */
export function list<T>(item: Codec<T>, bytesEach: number, max: number): Codec<readonly T[]> {
  return {
    write(writer, items) {
      writer.varint(items.length)
      for (const each of items) item.write(writer, each)
    },
    read(reader) {
      const items: T[] = []
      for (let left = readCount(reader, bytesEach, max); left > 0; left -= 1) items.push(item.read(reader))
      return items
    },
  }
}

/** Creates a codec for an object. Its properties are written in the order given in `properties`. */
export function record<T extends object>(properties: { readonly [K in keyof T]: Codec<T[K]> }): Codec<T> {
  const entries = Object.entries(properties) as [keyof T, Codec<T[keyof T]>][]
  return {
    write(writer, value) {
      for (const [name, codec] of entries) codec.write(writer, value[name])
    },
    read(reader) {
      const value: Partial<T> = {}
      for (const [name, codec] of entries) value[name] = codec.read(reader)
      return value as T
    },
  }
}

export function oneOf<const T>(...values: readonly T[]): Codec<T> {
  return {
    write: (writer, value) => writer.varint(values.indexOf(value)),
    read: (reader) => values[reader.varint(values.length - 1)] as T,
  }
}
