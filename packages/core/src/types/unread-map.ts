/** Skips the encoded maps of a loaded document, or decodes them directly to JSON. */
import type { JsonValue } from '../codec/json.ts'
import type { Container, Decoder } from '../kernel/container.ts'
import { childJson, passPart } from '../kernel/deferral.ts'
import * as $ from '../kernel/members.ts'
import { readPart } from '../kernel/parts.ts'
import { readRegister } from '../kernel/registers/register-block.ts'
import { skipWrites } from '../kernel/registers/skip-writes.ts'
import { readWrites } from '../kernel/registers/writes-delta.ts'
import * as limits from '../limits.ts'
import { isRegister } from './registers.ts'

/** Maps with more plain values than this are decoded eagerly: they are often read in full, and slow to skip. */
const PLAIN_MAX = 1000

type Member = readonly [key: string, value: JsonValue]

/** Skips an encoded map. Returns false if it cannot be decoded lazily. */
export function passMap(input: Decoder, map: Container): boolean {
  const { reader } = input
  if (!skipWrites(reader, PLAIN_MAX)) return false
  for (let left = reader.count(4); left > 0; left -= 1) {
    reader.skip(reader.varint(limits.keyBytesMax))
    if (!passPart(input, map, reader.byte(), true, readRegister)) return false
  }
  return true
}

/** Decodes a map directly to JSON. Returns undefined if a key has several values, which only the map can resolve. */
export function mapJson(input: Decoder, map: Container): JsonValue | undefined {
  const members = [...readPlain(input), ...readOthers(input, map)].sort(byKey)
  const json: Record<string, JsonValue> = {}
  let last: string | undefined
  for (const [key, value] of members) {
    // Assigning `__proto__` would set the prototype, so fall back to full decoding for that key too.
    if (key === last || key === '__proto__') return undefined
    last = key
    json[key] = value
  }
  return json
}

function readPlain(input: Decoder): Member[] {
  const { single, block } = readWrites(input)
  if (single) return [[single.key, single.value]]
  return block?.keys.map((key, i) => [key, block.values[i] as JsonValue]) ?? []
}

function readOthers(input: Decoder, map: Container): Member[] {
  const { reader } = input
  const members: Member[] = []
  for (let left = reader.count(4); left > 0; left -= 1) {
    const key = reader.string(limits.keyBytesMax)
    const tag = reader.byte()
    const value = readPart(input, { [$.read]: () => readOther(input, map, tag) })
    if (value !== undefined) members.push([key, value])
  }
  return members
}

/** Decodes a container value to JSON. Returns undefined if its key was removed. */
function readOther(input: Decoder, map: Container, tag: number): JsonValue | undefined {
  const { reader, partEnd } = input
  const { at } = reader
  if (readRegister(input).writes.length === 0) {
    reader.at = partEnd
    return undefined
  }
  // For a register, the writes just read are the value itself, so rewind and decode them again.
  if (isRegister(tag)) reader.at = at
  return childJson(input, map, tag, true)
}

const byKey = ([a]: Member, [b]: Member): number => (a < b ? -1 : a === b ? 0 : 1)
