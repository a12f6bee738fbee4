/** Messages of nodes: every kind comes back as it was, and no bytes make a decoder do anything but read or refuse. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { type ActorId, actorId, replicaId } from '@joinery/core'
import { type Message, MessageCodec, ReplicationError, replicationLimits } from '@joinery/sync/replication'
import { seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { renamedActor } from '../../src/replication/forks/rename/renamed-actors.ts'
import { decodeMessage } from '../../src/replication/messages/codec.ts'
import type { Claim } from '../../src/replication/messages/fork-proof.ts'
import { type EngineMessage, kinds } from '../../src/replication/messages/messages.ts'
import type { Compression } from '../../src/session/wire/compression.ts'

const compression: Compression = {
  deflate: (bytes) => new Uint8Array(deflateRawSync(bytes)),
  inflate: (bytes, length) => new Uint8Array(inflateRawSync(bytes, { maxOutputLength: Math.max(1, length) })),
}
const codec = new MessageCodec(compression)
const hash = { high: 0xdeadbeef, low: 7 }
const incarnation = { document: 'züge', incarnation: 'first' }
const actor: ActorId = actorId(replicaId('a'), new Uint8Array(12))
const news = { node: 'b', region: 'eu', address: 'b:1', incarnation: 3, state: 'suspect' } as const
const bytes = Uint8Array.from({ length: 300 }, (_, i) => i % 7)
const claim = (first: number, length: number): Claim => ({
  first,
  length,
  previous: bytes.slice(0, 32),
  content: bytes.slice(1, 33),
  signature: bytes.slice(2, 66),
})

const messages: readonly EngineMessage[] = [
  {
    kind: 'changes',
    push: 9,
    hops: 3,
    cause: 'repair',
    told: [1, 0xffff],
    foreign: true,
    more: true,
    lives: [{ ...incarnation, ended: false, parts: [bytes, bytes.slice(1)] }],
  },
  {
    kind: 'changes',
    push: 0,
    hops: 0,
    cause: 'live',
    told: [],
    foreign: false,
    more: false,
    lives: [{ ...incarnation, ended: true, parts: [] }],
  },
  { kind: 'ack', pushes: [1, 2 ** 40] },
  { kind: 'digest', root: hash, count: 12, from: 16, cells: [{ count: -3, sum: hash, check: 0xffff_ffff }] },
  { kind: 'equal', root: hash },
  { kind: 'more', root: hash, from: 16, count: 8 },
  {
    kind: 'frontiers',
    complete: true,
    answer: true,
    unknown: [hash],
    lives: [{ ...incarnation, ended: false, after: '', through: actor, entries: [{ actor, counter: 5, check: 1 }] }],
  },
  {
    kind: 'ranges',
    from: hash,
    ranges: [
      { end: hash, count: 4, sum: hash },
      { count: 1, sum: { high: 0, low: 0 }, items: [hash] },
    ],
  },
  { kind: 'want', life: incarnation, ranges: [{ actor, from: 2, to: 9 }] },
  { kind: 'part', life: incarnation, ended: false, transfer: hash, total: 1000, offset: 300, bytes },
  { kind: 'want-part', life: incarnation, transfer: hash, offset: 600 },
  { kind: 'checksum', life: incarnation, item: hash, state: hash, answer: true },
  { kind: 'ping', sequence: 4, target: 'c', news: [news] },
  { kind: 'pong', sequence: 4, target: '', news: [] },
  { kind: 'forks', forks: [{ life: incarnation, proof: { actor, claims: [claim(3, 2), claim(5, 1)] } }] },
  { kind: 'presence', news: [{ node: 'b', sequence: 300, state: bytes.slice(0, 9) }] },
  {
    kind: 'chain',
    life: incarnation,
    actor,
    boundaries: [
      { counter: 0, check: 0 },
      { counter: 3, check: 0xdeadbeef },
      { counter: 300, check: 7 },
    ],
    heirs: [renamedActor(actor, { counter: 300, check: 7 })],
  },
  { kind: 'frontiers', complete: false, answer: false, unknown: [hash], lives: [] },
  {
    kind: 'short-changes',
    push: 300,
    hops: 1,
    foreign: true,
    told: [1, 0xffff],
    check: 0xdeadbeef,
    changes: bytes.slice(0, 9),
  },
  { kind: 'want-whole', pushes: [300] },
  { kind: 'ack', pushes: [300] },
  { kind: 'links', costs: [{ region: 'eu', lowMs: 80, highMs: 300 }] },
  { kind: 'pong', sequence: 0, target: '0000000200000001', news: [] },
  {
    kind: 'roster',
    digest: { low: 1, high: 2 },
    wantsReply: true,
    entries: [
      {
        node: 'a',
        region: 'eu',
        address: 'tcp://a:1',
        storeId: 's',
        generation: 1,
        revision: 300,
        state: 'synced',
        hasLeft: false,
        lostShards: 7,
      },
    ],
  },
]

describe('golden messages', () => {
  const path = new URL('golden/messages.json', import.meta.url)
  // Plain ones: what deflating makes of them is zlib's affair.
  const written = Object.fromEntries(
    messages.map((message, i) => [
      `${i} ${message.kind}`,
      Buffer.from(new MessageCodec().encode(message)).toString('hex'),
    ]),
  )
  if (process.env.JOINERY_UPDATE_GOLDEN) {
    mkdirSync(new URL('golden', import.meta.url), { recursive: true })
    writeFileSync(path, `${JSON.stringify(written, undefined, 2)}\n`)
  }
  const golden = JSON.parse(readFileSync(path, 'utf8')) as Record<string, string>

  test('are encoded as before', () => {
    expect(written).toEqual(golden)
  })

  test('are decoded as before', () => {
    const read = Object.values(golden).map((hex) => decodeMessage(Uint8Array.from(Buffer.from(hex, 'hex'))))
    expect(read).toEqual(messages)
  })

  test('exist for every kind', () => {
    expect(new Set(messages.map(({ kind }) => kind))).toEqual(new Set(Object.keys(kinds)))
  })
})

describe('messages', () => {
  test.each(messages.map((message) => [message.kind, message] as const))(
    '%s is decoded as it was encoded',
    (_, message) => {
      expect(decodeMessage(codec.encode(message), compression)).toEqual(message)
      expect(decodeMessage(new MessageCodec().encode(message))).toEqual(message)
    },
  )

  test('that came later are refused for programs that were written before', () => {
    const [short] = messages.filter(({ kind }) => kind === 'short-changes')
    expect(refusal(() => codec.decode(codec.encode(short as EngineMessage)))).toBe('REPLICATION_MALFORMED')
  })

  test('may be empty', () => {
    const nothing: Message = { kind: 'ranges', from: hash, ranges: [{ count: 0, sum: { high: 0, low: 0 }, items: [] }] }
    expect(codec.decode(codec.encode(nothing))).toEqual(nothing)
  })

  test('refuse incarnations that a store could confuse', () => {
    const encoded = codec.encode({ kind: 'want', life: { document: 'x', incarnation: 'z\n1' }, ranges: [] })
    expect(() => codec.decode(encoded)).toThrow(expect.objectContaining({ code: 'REPLICATION_MALFORMED' }))
    const document: Message = { kind: 'want', life: { document: 'x\nz', incarnation: '1' }, ranges: [] }
    expect(codec.decode(codec.encode(document))).toEqual(document)
  })

  test('have room for two long addresses of a member, and no more', () => {
    const ping = (address: string): Message => ({ kind: 'ping', sequence: 4, target: '', news: [{ ...news, address }] })
    const both = ping('é'.repeat(64).concat(' ', 'x'.repeat(128)))
    expect(codec.decode(codec.encode(both))).toEqual(both)
    expect(refusal(() => codec.decode(codec.encode(ping('x'.repeat(258)))))).toBe('REPLICATION_MALFORMED')
  })

  test('are deflated from 256 bytes on, and those that would not become smaller are not', () => {
    const long = codec.encode(messages[0] as EngineMessage)
    expect(long.length).toBeLessThan(100)
    expect(new MessageCodec().encode(messages[0] as EngineMessage).length).toBeGreaterThan(600)
    expect(codec.measured.plain).toBeGreaterThan(3 * codec.measured.deflated)
  })

  test('of another version are distinguished from malformed ones', () => {
    const encoded = codec.encode(messages[2] as EngineMessage)
    encoded[0] = 2
    expect(refusal(() => codec.decode(encoded))).toBe('REPLICATION_VERSION')
    expect(refusal(() => codec.decode(new Uint8Array(0)))).toBe('REPLICATION_MALFORMED')
  })

  test('above their limit are neither encoded nor decoded', () => {
    const part = (size: number): Message => ({
      kind: 'part',
      life: incarnation,
      ended: false,
      transfer: hash,
      total: size,
      offset: 0,
      bytes: new Uint8Array(size),
    })
    const plain = new MessageCodec()
    const overhead = plain.encode(part(100_000)).length - 100_000
    const largest = plain.encode(part(replicationLimits.messageBytesMax - overhead))
    expect(largest.length).toBe(replicationLimits.messageBytesMax)
    expect(plain.decode(largest).kind).toBe('part')
    expect(refusal(() => plain.encode(part(replicationLimits.messageBytesMax - overhead + 1)))).toBe(
      'REPLICATION_TOO_LARGE',
    )
    expect(refusal(() => plain.decode(new Uint8Array(replicationLimits.messageBytesMax + 1)))).toBe(
      'REPLICATION_TOO_LARGE',
    )
  })

  test('that inflate to more than announced or allowed are refused', () => {
    const bomb = deflateRawSync(new Uint8Array(10_000_000))
    const claiming = (length: number): Uint8Array => {
      const head = [1, 0x81]
      for (let rest = length; ; rest = Math.floor(rest / 128)) {
        head.push(rest > 127 ? (rest % 128) + 128 : rest)
        if (rest < 128) break
      }
      return Uint8Array.from([...head, ...bomb])
    }
    expect(refusal(() => codec.decode(claiming(1000)))).toBe('REPLICATION_MALFORMED')
    expect(refusal(() => codec.decode(claiming(replicationLimits.inflatedBytesMax + 1)))).toBe('REPLICATION_MALFORMED')
    expect(refusal(() => new MessageCodec().decode(claiming(1000)))).toBe('REPLICATION_MALFORMED')
  })

  test('that are truncated or corrupted are decoded or refused', () => {
    const random = seededRandom(7)
    for (const message of messages) {
      const encoded = new MessageCodec().encode(message)
      for (let length = 0; length < encoded.length; length += 1) attempt(encoded.subarray(0, length))
      for (let i = 0; i < 2000; i += 1) {
        const broken = encoded.slice()
        for (let left = 1 + random.below(3); left > 0; left -= 1)
          broken[random.below(broken.length)] = random.below(256)
        attempt(broken)
      }
    }
  })

  test('that announce more than they contain cause no allocation', () => {
    // A list of 2^40 confirmations in eight bytes.
    expect(refusal(() => codec.decode(Uint8Array.from([1, 2, 128, 128, 128, 128, 128, 32])))).toBe(
      'REPLICATION_MALFORMED',
    )
  })
})

function attempt(encoded: Uint8Array): void {
  try {
    decodeMessage(encoded, compression)
  } catch (error) {
    expect(error).toBeInstanceOf(ReplicationError)
  }
}

function refusal(run: () => unknown): string | undefined {
  try {
    run()
  } catch (error) {
    return (error as ReplicationError).code
  }
  return undefined
}
