/** What agents of Serf send, cut anywhere, and what nobody should send. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { cpuMs } from '../../../core/test/fuzz/harness.ts'
import { serfLimits } from '../../src/serf/limits.ts'
import { type Packable, type Packed, pack, Unpacker } from '../../src/serf/message-pack.ts'

const unpacker = (limits = {}) => new Unpacker({ ...serfLimits, ...limits })

function plain(value: Packed): unknown {
  if (value instanceof Map) return Object.fromEntries([...value].map(([name, each]) => [name, plain(each)]))
  return Array.isArray(value) ? value.map(plain) : value
}

function codeOf(attempt: () => unknown): unknown {
  try {
    attempt()
    return undefined
  } catch (error) {
    return (error as { readonly code?: unknown }).code
  }
}

test('every form of a value is read', () => {
  const float = Buffer.alloc(9, 0xcb)
  float.writeDoubleBE(1.5, 1)
  const forms: [number[] | Buffer, unknown][] = [
    [[0xc0], null],
    [[0xc2], false],
    [[0x7f], 127],
    [[0xe0], -32],
    [[0xd0, 0x80], -128],
    [[0xd1, 0xff, 0x00], -256],
    [[0xcd, 0x01, 0x00], 256],
    [[0xcf, 0, 0, 0, 1, 0, 0, 0, 0], 2 ** 32],
    [[0xd3, 255, 255, 255, 255, 255, 255, 255, 254], -2],
    [float, 1.5],
    [[0xa2, 0x68, 0x69], 'hi'],
    [[0xc4, 2, 0x68, 0x69], 'hi'],
    [[0xda, 0, 2, 0x68, 0x69], 'hi'],
    [
      [0x92, 1, 0xc3],
      [1, true],
    ],
    [[0xdc, 0, 1, 0x90], [[]]],
    [[0x81, 0xa1, 0x61, 0x80], { a: {} }],
    [[0xde, 0, 1, 0xa1, 0x61, 1], { a: 1 }],
  ]
  const bytes = Buffer.concat(forms.map(([form]) => Buffer.from(form)))
  expect(unpacker().push(bytes).map(plain)).toEqual(forms.map(([, value]) => value))
})

test('values arrive whole, wherever their bytes are cut', async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      fc.nat(),
      fc.boolean(),
      fc.string({ unit: 'grapheme' }),
      fc.array(tie('value'), { maxLength: 4 }),
      fc.dictionary(fc.string({ minLength: 1 }), tie('value'), { maxKeys: 4, noNullPrototype: true }),
    ),
  })) as { value: fc.Arbitrary<Packable> }
  await fc.assert(
    fc.property(
      fc.array(value),
      fc.iterator(fc.integer({ min: 1, max: 20 }), { minLength: Number.POSITIVE_INFINITY }),
      (values, cuts) => {
        const bytes = Buffer.concat(values.map(pack))
        const reader = unpacker()
        const found: unknown[] = []
        for (let at = 0; at < bytes.length;) {
          const { value: length } = cuts.next() as { readonly value: number }
          found.push(...reader.push(bytes.subarray(at, at + length)).map(plain))
          at += length
        }
        expect(found).toEqual(values)
      },
    ),
  )
})

test('a long answer costs no more for coming in small pieces', () => {
  const bytes = pack('x'.repeat(serfLimits.answerBytesMax - 5))
  const reader = unpacker()
  let found: readonly Packed[] = []
  const ms = cpuMs(() => {
    for (let at = 0; at < bytes.length; at += 256) found = reader.push(bytes.subarray(at, at + 256))
  })
  expect(found.map((value) => (value as string).length)).toEqual([serfLimits.answerBytesMax - 5])
  expect(ms).toBeLessThan(2_000)
})

test('any bytes are values or a refusal', async () => {
  const codes = new Set([undefined, 'TRANSPORT_MALFORMED', 'TRANSPORT_TOO_LARGE'])
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      expect(codes).toContain(codeOf(() => unpacker({ answerValuesMax: 1_000 }).push(Buffer.from(bytes))))
    }),
    { numRuns: 1_000 },
  )
})

test('an answer has a most of bytes, of values and of depth', () => {
  const text = (length: number): Buffer => pack('x'.repeat(length))
  expect(codeOf(() => unpacker({ answerBytesMax: 1_000 }).push(text(995).subarray(0, 9)))).toBeUndefined()
  expect(codeOf(() => unpacker({ answerBytesMax: 1_000 }).push(text(996).subarray(0, 9)))).toBe('TRANSPORT_TOO_LARGE')
  const list = (length: number): Buffer => pack(Array.from({ length }, () => 1))
  expect(codeOf(() => unpacker({ answerValuesMax: 100 }).push(list(99)))).toBeUndefined()
  expect(codeOf(() => unpacker({ answerValuesMax: 100 }).push(list(100).subarray(0, 5)))).toBe('TRANSPORT_TOO_LARGE')
  const nested = (depth: number): Buffer => Buffer.concat([Buffer.alloc(depth - 1, 0x91), Buffer.of(1)])
  expect(codeOf(() => unpacker().push(nested(8)))).toBeUndefined()
  expect(codeOf(() => unpacker().push(nested(9)))).toBe('TRANSPORT_MALFORMED')
})
