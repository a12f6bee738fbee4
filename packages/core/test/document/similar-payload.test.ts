import { expect, test } from 'vitest'
import { readWords, viewOf } from '../../src/codec/words.ts'
import { EXPECTED_BYTES_MAX, PAYLOAD_BYTES_MAX } from '../../src/document/short-bundle-layout.ts'
import { readPayload, writePayload } from '../../src/document/similar-payload.ts'
import { Reader, Writer } from '../../src/index.ts'
import { type Random, seeded } from '../fuzz/random.ts'

function varint(value: number): number[] {
  const writer = new Writer()
  writer.varint(value)
  return [...writer.finish()]
}

/** The expected payload, byte by byte. */
function predicted(payload: readonly number[], first: number, length: number): number[] {
  for (const counter of [first - 1, first]) {
    const old = varint(counter)
    const at = payload.findIndex((_, from) => old.every((byte, i) => payload[from + i] === byte))
    if (at >= 0) return payload.toSpliced(at, old.length, ...varint(counter + length))
  }
  return [...payload]
}

/** The difference, byte by byte. */
function encoded(payload: readonly number[], expected: readonly number[]): number[] {
  const different = payload.flatMap((byte, at) => (byte === expected[at] ? [] : [at]))
  const start = different[0] ?? payload.length
  const list = different.flatMap((at, i) => [at - (different[i - 1] ?? -1) - 1, payload[at]!])
  if (payload.length === expected.length && list.length <= payload.length - start) return [1 + list.length, ...list]
  return [...varint(2 * start), ...payload.slice(start)]
}

function wordsOf(payload: readonly number[]): number[] {
  // Entries are reused, so they have words of earlier payloads.
  const words = new Array<number>(EXPECTED_BYTES_MAX / 4).fill(-1)
  const bytes = Uint8Array.of(9, 9, 9, 9, ...payload.slice(0, EXPECTED_BYTES_MAX))
  readWords(viewOf(bytes), 4, bytes.length, words)
  return words
}

const BYTES = [0, 1, 127, 128, 255]
const bytesOf = (random: Random, count: number) => Array.from({ length: count }, () => BYTES[random.int(BYTES.length)]!)

/** Counters are close to where their varints grow. */
function earlierOf(random: Random): { payload: number[]; first: number; length: number } {
  const first = Math.max(1, 128 ** random.int(5) - random.int(4))
  const length = random.chance(0.7) ? 1 + random.int(3) : 128 ** random.int(5)
  const dot = random.chance(0.9) ? varint(first - random.int(2)) : []
  const payload = [...bytesOf(random, random.int(40)), ...dot, ...bytesOf(random, random.int(40))]
  return { payload: payload.slice(0, PAYLOAD_BYTES_MAX), first, length }
}

function varied(random: Random, expected: readonly number[]): number[] {
  const share = [0, 0.05, 0.5][random.int(3)]!
  const payload = expected.map((byte) => (random.chance(share) ? random.int(256) : byte))
  if (random.chance(0.7)) return payload
  return [...payload.slice(0, random.int(payload.length + 2)), ...bytesOf(random, random.int(3) * 20)]
}

test('payloads that are compared in words are encoded as if byte by byte, and restored', () => {
  for (let seed = 0; seed < 3_000; seed += 1) {
    const random = seeded(seed)
    const { payload: before, first, length } = earlierOf(random)
    const last = { words: wordsOf(before), payloadSize: before.length, first, length }
    const expected = predicted(before, first, length)
    const payload = varied(random, expected)
    const [short, restored] = [new Writer(0), new Writer(0)]
    writePayload(short, Uint8Array.of(7, ...payload), 1, wordsOf(payload), last)
    expect([...short.finish()], `seed ${seed}`).toEqual(encoded(payload, expected))
    restored.byte(7)
    readPayload(new Reader(short.finish()), restored, last)
    expect([...restored.finish()], `seed ${seed}`).toEqual([7, ...payload])
  }
})
