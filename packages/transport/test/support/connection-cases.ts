/** Conformance tests for connecting and disconnecting. */

import { until } from '../../../../scripts/vitest/until.ts'
import { codeOf, equal, type TransportCase, test } from './suite-node.ts'

export const connectionCases: readonly TransportCase[] = [
  test('both ends learn the name, address and region of the other', async (bench) => {
    const [a, b] = await bench.pair()
    equal([a.events, b.events], [['+b'], ['+a']], 'events')
    equal(a.transport.peers(), [{ node: 'b', region: 'region of b', address: b.address }], 'the peers of a')
    equal(b.transport.peers(), [{ node: 'a', region: 'region of a', address: a.address }], 'the peers of b')
  }),
  test('a node that leaves is reported, and found again when it comes back', async (bench) => {
    const [a, b] = await bench.pair()
    await b.transport.close()
    await until(() => a.events.length === 2, 'the disconnect is reported')
    equal(a.events, ['+b', '-b'], 'events')
    equal([a.say('b', 'hello'), b.say('a', 'hello')].includes(true) && a.knows('b'), false, 'b is unreachable')
    const again = await bench.node('b', { at: b.address })
    await until(() => a.knows('b') && again.knows('a'), 'the nodes have reconnected')
    equal(a.say('b', 'welcome'), true, 'send() succeeds after a reconnect')
    await until(() => again.texts().includes('a: welcome'), 'the message has arrived')
  }),
  test('a node that is not there yet is found when it starts', async (bench) => {
    const a = await bench.node('a')
    const early = await bench.node('b')
    const { address } = early
    await early.transport.close()
    a.transport.join(address)
    const b = await bench.node('b', { at: address })
    await until(() => a.knows('b') && b.knows('a'), 'the nodes are connected')
  }),
  test('a node is not dialled any more after its join has ended, unless another join goes on', async (bench) => {
    const [a, c] = [await bench.node('a'), await bench.node('c')]
    const early = await bench.node('b')
    const { address } = early
    await early.transport.close()
    const leave = a.transport.join(address)
    c.transport.join(address)
    const leaveToo = c.transport.join(address)
    for (const end of [leave, leaveToo, leaveToo]) end()
    const b = await bench.node('b', { at: address })
    await until(() => c.knows('b') && b.knows('c'), 'nodes b and c are connected')
    equal([a.events, b.events], [[], ['+c']], 'events')
  }),
  test('two nodes that dial each other at once have one connection', async (bench) => {
    for (let round = 0; round < 5; round += 1) {
      const [first, second] = [`x${round}`, `y${round}`]
      const [a, b] = [await bench.node(first), await bench.node(second)]
      a.transport.join(b.address)
      b.transport.join(a.address)
      await until(() => a.knows(second) && b.knows(first), 'the nodes are connected')
      equal([a.say(second, 'one'), b.say(first, 'two')], [true, true], 'both nodes can send')
      await until(
        () => a.texts().includes(`${second}: two`) && b.texts().includes(`${first}: one`),
        'both messages have arrived',
      )
      equal([a.transport.peers().length, b.transport.peers().length], [1, 1], 'one connection each')
      equal([a.events.at(-1), b.events.at(-1)], [`+${second}`, `+${first}`], 'last event')
    }
  }),
  test('a node does not connect to itself', async (bench) => {
    const [a, b] = await bench.pair()
    b.transport.join(b.address)
    b.transport.locate('b', b.address)
    equal(b.say('b', 'hello'), false, 'a node cannot send to itself')
    equal(b.say('a', 'hello'), true, 'other nodes are still reachable')
    await until(() => a.received.length === 1, 'the message has arrived')
    equal([b.events, b.refused], [['+a'], []], 'no other events are reported')
  }),
  test('an invalid address is refused, one without a node does no harm', async (bench) => {
    const [a, b] = await bench.pair()
    for (const address of ['', 'nonsense', 'gopher://b:70', `${b.address} `.repeat(50)]) {
      equal(
        codeOf(() => a.transport.join(address)),
        'TRANSPORT_ADDRESS',
        JSON.stringify(address),
      )
    }
    a.transport.locate('c', 'nonsense')
    equal(a.say('c', 'hello'), false, 'a node with an invalid address is unreachable')
    a.transport.join(bench.network.nowhere)
    equal(a.say('b', 'hello'), true, 'other nodes are still reachable')
    await until(() => b.received.length === 1, 'the message has arrived')
  }),
  test('a transport opens once, and may be closed several times', async (bench) => {
    const [a, b] = await bench.pair()
    const events = { message: () => {}, connected: () => {}, disconnected: () => {}, refused: () => {} }
    const again = await a.transport.open(events).then(
      () => undefined,
      (error: { readonly code: string }) => error.code,
    )
    equal(again, 'TRANSPORT_CLOSED', 'a second open')
    await a.transport.close()
    await a.transport.close()
    equal(a.say('b', 'hello'), false, 'a closed transport sends nothing')
    equal([a.transport.peers(), a.events], [[], ['+b', '-b']], 'no peers are left')
    await until(() => !b.knows('a'), 'the peer notices the disconnect')
  }),
]
