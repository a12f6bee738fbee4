/** Conformance tests for message delivery. */

import { until } from '../../../../scripts/vitest/until.ts'
import { codeOf, equal, type TransportCase, test } from './suite-node.ts'

/** Returns `length` bytes in a varying pattern, so that misplaced data is detected. */
function manyBytes(length: number, seed: number): Uint8Array {
  return Uint8Array.from({ length }, (_, i) => (i * 31 + (i >> 8) + seed) % 251)
}

export const messageCases: readonly TransportCase[] = [
  test('messages of every size arrive whole, both ways, with the name of their sender', async (bench) => {
    const messageBytesMax = 100_000
    const [a, b] = await bench.pair({ limits: { messageBytesMax } })
    const sizes = [0, 1, 2, 127, 128, 16_383, 16_384, 16_385, 65_535, 65_536, messageBytesMax]
    for (const [i, size] of sizes.entries()) {
      equal(a.transport.send('b', manyBytes(size, i)), true, `${size} bytes are sent`)
      equal(b.transport.send('a', manyBytes(size, i + 7)), true, `${size} bytes are sent back`)
    }
    await until(() => a.received.length === sizes.length && b.received.length === sizes.length, 'all have arrived')
    for (const [i, size] of sizes.entries()) {
      equal(b.received[i]?.from, 'a', 'the name of the sender')
      equal(Buffer.compare(b.received[i]?.bytes ?? new Uint8Array(), manyBytes(size, i)), 0, `${size} bytes`)
      equal(Buffer.compare(a.received[i]?.bytes ?? new Uint8Array(), manyBytes(size, i + 7)), 0, `${size} bytes back`)
    }
  }),
  test('a message that is too long is refused, and others are not affected', async (bench) => {
    const [a, b] = await bench.pair({ limits: { messageBytesMax: 1_000 } })
    equal(
      codeOf(() => a.transport.send('b', new Uint8Array(1_001))),
      'TRANSPORT_TOO_LARGE',
      'one byte too long',
    )
    equal(a.transport.send('b', new Uint8Array(1_000)), true, 'a message of the maximum size is accepted')
    await until(() => b.received.length === 1, 'the accepted message has arrived')
    equal(b.received[0]?.bytes.length, 1_000, 'the length of the received message')
    equal(b.events, ['+a'], 'the connection stays open')
  }),
  test('many messages of one turn arrive, once each', async (bench) => {
    const [a, b] = await bench.pair()
    const texts = Array.from({ length: 3_000 }, (_, i) => `message ${i}`)
    for (const text of texts) equal(a.say('b', text), true, text)
    await until(() => b.received.length >= texts.length, 'all have arrived')
    equal(b.texts().toSorted(), texts.map((text) => `a: ${text}`).toSorted(), 'received messages')
    const { sentMessages, droppedMessages } = a.transport.figures()
    equal([sentMessages, droppedMessages, b.transport.figures().receivedMessages], [3_000, 0, 3_000], 'the figures')
  }),
  test('messages beyond the bound are dropped, and those that were accepted arrive', async (bench) => {
    const [a, b] = await bench.pair({ limits: { waitingBytesMax: 300_000 } })
    const message = new Uint8Array(10_000)
    let taken = 0
    for (let i = 0; i < 200; i += 1) if (a.transport.send('b', message)) taken += 1
    equal(taken >= 20 && taken < 200, true, `${taken} of 200 messages were accepted`)
    equal(a.transport.figures().droppedMessages, 200 - taken, 'dropped messages are counted')
    await until(() => b.received.length >= taken, 'the accepted messages have arrived')
    await until(() => a.transport.figures().waitingBytes === 0, 'the send buffer is empty')
    equal(a.say('b', 'there is room again'), true, 'there is room again')
    await until(() => b.received.length > taken, 'the next message has arrived')
  }),
  test('a message to an unknown node is dropped', async (bench) => {
    const [a, b] = await bench.pair()
    equal(a.say('nobody', 'hello'), false, 'a message to an unknown node is dropped')
    equal(a.say('a', 'hello'), false, 'a node cannot send to itself')
    equal(a.transport.figures().droppedMessages, 2, 'dropped messages are counted')
    equal(b.received, [], 'dropped messages reach no other node')
  }),
  test('a node with a known address is dialled when there is a message for it', async (bench) => {
    const [a, b] = [await bench.node('a'), await bench.node('b')]
    a.transport.locate('b', b.address)
    equal(a.knows('b'), false, 'locate() alone does not connect')
    equal(a.say('b', 'one'), true, 'the message is accepted')
    equal(a.say('b', 'two'), true, 'the message is accepted')
    await until(() => b.received.length === 2, 'both messages have arrived')
    equal(b.texts(), ['a: one', 'a: two'], 'received messages')
  }),
]
