/** The encoding of operations, which other implementations share. */
import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { natsKvLimits as limits, NatsKvError } from '../src/index.ts'
import type { Operation } from '../src/merge/ports.ts'
import {
  BATCH_OPERATIONS_MAX,
  decodeOperation,
  decodeOperations,
  encodeBatch,
  encodeBatchItem,
  encodeOperation,
  type OperationMessage,
} from '../src/nats/operation-codec.ts'

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const encoding = { bucket: 'config', revision: 7, bytesMax: 1_000 }
const stamp = { ts: 12, node: 'site-a' }

function decode(payload: Uint8Array, headers: Readonly<Record<string, string>> = {}) {
  return decodeOperation(payload, (name) => headers[name] ?? '', limits)
}

function code(run: () => unknown): string | undefined {
  try {
    run()
  } catch (error) {
    return error instanceof NatsKvError ? error.code : `${error}`
  }
  return undefined
}

const anyOperation = fc.record({
  key: fc.stringMatching(/^[\w-]{1,8}(\.[\w=/-]{1,8}){0,3}$/),
  value: fc.option(fc.oneof(fc.uint8Array({ maxLength: 3_000 }), fc.string().map(bytes)), { nil: undefined }),
  purges: fc.constantFrom(true, undefined),
  stamp: fc.record({
    ts: fc.nat(limits.clockTicksMax),
    node: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 8 }),
  }),
  replaces: fc.option(fc.record({ ts: fc.nat(), node: fc.constant('ø å') }), { nil: undefined }),
})

describe('operations', () => {
  it('are JSON that all implementations can read', () => {
    const { payload } = encodeOperation({ key: 'a.b', value: bytes('1'), stamp, replaces: undefined }, encoding)
    const text = '{"op":"put","bucket":"config","key":"a.b","value":"1","ts":12,"node_id":"site-a"}'
    expect(new TextDecoder().decode(payload)).toBe(text)
    const { payload: deleted } = encodeOperation({ key: 'a', value: undefined, stamp, replaces: undefined }, encoding)
    expect(JSON.parse(new TextDecoder().decode(deleted))).toEqual({
      op: 'delete',
      bucket: 'config',
      key: 'a',
      ts: 12,
      node_id: 'site-a',
    })
  })

  it('are decoded unchanged, with any value', async () => {
    await fc.assert(
      fc.property(anyOperation, (sent: Operation) => {
        const { payload, headers } = encodeOperation(sent, encoding)
        expect(payload.length).toBeLessThanOrEqual(Math.max(encoding.bytesMax, sent.value?.length ?? 0))
        const { operation: received, ...rest } = decode(payload, headers)
        const value = sent.value && Buffer.from(sent.value)
        expect({ ...received, value: received.value && Buffer.from(received.value) }).toEqual({ ...sent, value })
        expect(rest).toEqual({ bucket: 'config', revision: 7 })
      }),
    )
  })

  it('of other implementations may omit an empty value', () => {
    const { operation } = decode(bytes('{"op":"put","bucket":"config","key":"a","ts":1,"node_id":"b"}'))
    expect(operation.value).toHaveLength(0)
  })

  const valid = { op: 'put', bucket: 'config', key: 'a', value: '', ts: 1, node_id: 'b' }
  const keyMax = 'k'.repeat(limits.keyBytesMax)
  const nodeMax = 'n'.repeat(limits.nodeBytesMax)

  it('are accepted at the limits', () => {
    for (const change of [
      { key: keyMax },
      { node_id: nodeMax },
      { ts: limits.foreignTicksMax },
      { ts: 0 },
      { key: 'a:b@é' },
    ]) {
      expect(code(() => decode(bytes(JSON.stringify({ ...valid, ...change }))))).toBeUndefined()
    }
  })

  it.each<[string, unknown]>([
    ['no object', []],
    ['null', null],
    ['another op', { ...valid, op: 'purge' }],
    ['no bucket', { ...valid, bucket: 1 }],
    ['an empty key', { ...valid, key: '' }],
    ['a key with an empty part', { ...valid, key: 'a..b' }],
    ['a key with a blank', { ...valid, key: 'a b' }],
    ['a key that is a wildcard', { ...valid, key: 'a.>' }],
    ['a key that ends the line', { ...valid, key: 'a\r\nPUB x 0' }],
    ['a key one byte too long', { ...valid, key: `${keyMax}k` }],
    ['no node', { ...valid, node_id: '' }],
    ['a node one byte too long', { ...valid, node_id: `${nodeMax}n` }],
    ['half a character', { ...valid, node_id: '\ud800' }],
    ['a time beyond the limit', { ...valid, ts: limits.foreignTicksMax + 1 }],
    ['a time that is no integer', { ...valid, ts: 1.5 }],
    ['a time before all', { ...valid, ts: -1 }],
    ['a value that is no text', { ...valid, value: 1 }],
  ])('are refused with %s', (_, body) => {
    expect(code(() => decode(bytes(JSON.stringify(body))))).toBe('NATS_KV_OPERATION')
  })

  it('are rejected if they are invalid', async () => {
    const { payload, headers } = encodeOperation(
      { key: 'a', value: new Uint8Array(2_000), stamp, replaces: stamp },
      encoding,
    )
    const header = fc.dictionary(fc.constantFrom(...Object.keys(headers)), fc.string())
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), header, (noise, changed) => {
        for (const data of [noise, payload]) {
          expect([undefined, 'NATS_KV_OPERATION']).toContain(code(() => decode(data, { ...headers, ...changed })))
        }
      }),
    )
  })
})

describe('batches', () => {
  const batchOf = (operations: readonly Operation[]): OperationMessage =>
    encodeBatch(operations.map((operation, i) => encodeBatchItem(operation, 'config', 7 + i)))
  const decodeAll = ({ payload, headers }: OperationMessage) =>
    decodeOperations(payload, (name) => headers[name] ?? '', limits)
  const put: Operation = { key: 'a', value: bytes('1'), stamp, replaces: undefined }
  const { headers } = batchOf([put])
  const item = JSON.parse(encodeBatchItem(put, 'config', 7))

  it('have the vectors of docs/protocol/nats-kv.md', () => {
    const page = readFileSync(new URL('../../../docs/protocol/nats-kv.md', import.meta.url), 'utf8')
    const binary = { key: 'b', value: Uint8Array.of(255, 0), stamp: { ts: 13, node: 'site-a' }, replaces: undefined }
    const purge = { key: 'a', value: undefined, purges: true, stamp: { ts: 14, node: 'site-a' }, replaces: stamp }
    const messages = [put, purge].map((operation) => encodeOperation(operation, encoding))
    const vectors = [...messages, batchOf([put, binary, purge])].map(({ payload, headers }) => {
      const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\n`)
      return `${lines.join('')}\n${Buffer.from(payload)}\n`
    })
    expect([...page.matchAll(/```text\n(.*?)```/gs)].map(([, text]) => text)).toEqual(vectors)
  })

  it('are decoded unchanged', async () => {
    await fc.assert(
      fc.property(fc.array(anyOperation, { minLength: 1 }), (sent) => {
        const received = sent.map(({ value, ...rest }, i) => {
          return { bucket: 'config', revision: 7 + i, operation: { ...rest, value: value && Buffer.from(value) } }
        })
        expect(decodeAll(batchOf(sent))).toEqual(received)
      }),
    )
  })

  it('are accepted at the limit', () => {
    expect(decodeAll(batchOf(Array(BATCH_OPERATIONS_MAX).fill(put)))).toHaveLength(BATCH_OPERATIONS_MAX)
  })

  it.each<[string, unknown, string?]>([
    ['no array', item],
    ['no operations', []],
    ['too many operations', Array(BATCH_OPERATIONS_MAX + 1).fill(item)],
    ['one invalid key', [item, { ...item, key: 'a.>' }]],
    ['no revision', [{ ...item, revision: undefined }]],
    ['an unknown encoding', [{ ...item, encoding: 'hex' }]],
    ['a later format', [item], '3'],
  ])('are refused with %s', (_, body, format = '2') => {
    const message = { payload: bytes(JSON.stringify(body)), headers: { 'Joinery-Format': format } }
    expect(code(() => decodeAll(message))).toBe('NATS_KV_OPERATION')
  })

  it('are decoded or rejected, whatever is damaged', async () => {
    const fields = fc.dictionary(fc.constantFrom(...Object.keys(item), 'replaces', 'encoding', 'purge'), fc.jsonValue())
    await fc.assert(
      fc.property(fields, fc.nat(), fc.nat(255), (changed, at, byte) => {
        const damaged = Buffer.from(JSON.stringify([item, item]))
        damaged[at % damaged.length] = byte
        for (const payload of [damaged, bytes(JSON.stringify([{ ...item, ...changed }]))]) {
          expect([undefined, 'NATS_KV_OPERATION']).toContain(code(() => decodeAll({ payload, headers })))
        }
      }),
    )
  })
})
