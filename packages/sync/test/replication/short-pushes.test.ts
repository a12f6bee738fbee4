/** Nodes that push changes in the short form, beside others that do not know it. */
import { MessageCodec, MessageReader } from '@joinery/sync/replication'
import { describe, expect, test } from 'vitest'
import { decodeMessage } from '../../src/replication/messages/codec.ts'
import type { EngineMessage } from '../../src/replication/messages/messages.ts'
import { Nodes } from './nodes.ts'
import { Signers } from './signers.ts'

const codec = new MessageCodec()

/** Watches messages. */
class Traffic {
  readonly sent: { readonly from: string; readonly to: string; readonly message: EngineMessage }[] = []

  constructor({ network }: Nodes) {
    const send = network.send.bind(network)
    network.send = (from, to, bytes) => {
      this.sent.push({ from, to, message: decodeMessage(bytes) })
      send(from, to, bytes)
    }
  }

  of(kind: EngineMessage['kind']) {
    return this.sent.filter(({ message }) => message.kind === kind)
  }
}

/** Each node in turn adds a tag, again and again. */
function write(nodes: Nodes, names: readonly string[], count: number, prefix = ''): string[] {
  const tags = Array.from({ length: count }, (_, i) => `${prefix}${100 + i}`)
  for (const [i, tag] of tags.entries()) {
    nodes.edit(names[i % names.length] as string, tag)
    nodes.run(100)
  }
  return tags
}

const names = ['a', 'b', 'c', 'd']

describe('pushes', () => {
  test('are short from the second one on, and a third as long', () => {
    const nodes = new Nodes(['a', 'b'])
    const traffic = new Traffic(nodes)
    write(nodes, ['a'], 20)
    const sizes = traffic.of('short-changes').map(({ message }) => codec.encode(message).length)
    expect(traffic.of('changes')).toHaveLength(1)
    expect(sizes).toHaveLength(19)
    expect(Math.max(...sizes)).toBeLessThan(40)
  })

  test('leave the same bytes in all stores', () => {
    const nodes = new Nodes(names)
    const traffic = new Traffic(nodes)
    const tags = write(nodes, names, 40)
    nodes.run(5_000)
    const stored = names.map((name) =>
      nodes
        .stored(name)
        .map((part) => Buffer.from(part).toString('hex'))
        .sort(),
    )
    for (const parts of stored) expect(parts).toEqual(stored[0])
    expect(nodes.tags('a')).toEqual(tags)
    expect(traffic.of('short-changes').length).toBeGreaterThan(traffic.of('changes').length)
  })

  test('are short where changes are signed, too', () => {
    const signers = new Signers()
    const nodes = new Nodes(names, (name) => ({ signing: signers.of(name) }))
    const traffic = new Traffic(nodes)
    const tags = write(nodes, names, 20)
    nodes.run(5_000)
    for (const name of names) expect(nodes.tags(name)).toEqual(tags)
    expect(traffic.of('short-changes').length).toBeGreaterThan(0)
    expect(nodes.outputs('peer-refused')).toEqual([])
  })

  test('are sent whole on request by a node that was restarted', () => {
    const nodes = new Nodes(['a', 'b'])
    const traffic = new Traffic(nodes)
    write(nodes, ['a'], 3)
    nodes.restart('b', nodes.stored('b'))
    nodes.edit('a', 'after')
    nodes.run(1_000)
    expect(nodes.tags('b')).toContain('after')
    expect(traffic.of('want-whole')).toHaveLength(1)
  })

  test('wait for changes that are on their way', () => {
    const nodes = new Nodes(['a', 'b', 'c'])
    const traffic = new Traffic(nodes)
    write(nodes, ['a'], 3)
    // Every other message is overtaken by the next one.
    const send = nodes.network.send.bind(nodes.network)
    let count = 0
    nodes.network.send = (from, to, bytes) => {
      count += 1
      if (from === 'a' && count % 2 === 0) nodes.schedule.after(130, () => send(from, to, bytes))
      else send(from, to, bytes)
    }
    const tags = write(nodes, ['a'], 30, 'later ')
    nodes.run(1_000)
    expect(nodes.tags('b')).toEqual(expect.arrayContaining(tags))
    expect(traffic.of('want-whole')).toEqual([])
  })

  test('that turn out to be malformed when they can be read are refused', () => {
    const nodes = new Nodes(['a', 'b'])
    const traffic = new Traffic(nodes)
    write(nodes, ['a'], 3)
    nodes.part(['a'], ['b'])
    nodes.edit('a', 'missing')
    nodes.run(50)
    nodes.edit('a', 'malformed')
    nodes.run(100)
    const [missing, last] = traffic
      .of('short-changes')
      .slice(-2)
      .map(({ message }) => message)
    if (last?.kind !== 'short-changes') throw new Error('nothing was pushed')
    const malformed = { ...last, changes: Uint8Array.from([...last.changes, 9]) }
    for (const message of [malformed, missing as EngineMessage]) {
      nodes.handle('b', { type: 'message', from: 'a', bytes: codec.encode(message) })
    }
    expect(nodes.outputs('peer-refused', 'b').map(({ code }) => code)).toEqual(['REPLICATION_MALFORMED'])
    expect(nodes.tags('b')).toContain('missing')
  })

  test('that are malformed are refused', () => {
    const nodes = new Nodes(['a', 'b'])
    const changes = Uint8Array.from([9, 1, 2])
    const head = { push: 7, hops: 0, told: [], foreign: false, check: 0 }
    nodes.handle('a', { type: 'message', from: 'b', bytes: codec.encode({ kind: 'short-changes', ...head, changes }) })
    expect(nodes.outputs('peer-refused', 'a')).toEqual([
      { type: 'peer-refused', from: 'b', code: 'REPLICATION_MALFORMED' },
    ])
  })

  test('are sent whole once, however often they are requested', () => {
    const nodes = new Nodes(['a', 'b'])
    const traffic = new Traffic(nodes)
    write(nodes, ['a'], 3)
    nodes.part(['b'], ['a'])
    nodes.edit('a', 'after')
    nodes.run(50)
    const { message } = traffic.sent.at(-1) as (typeof traffic.sent)[number]
    const pushes = message.kind === 'short-changes' ? [message.push] : []
    expect(pushes).toHaveLength(1)
    const before = traffic.of('changes').length
    const bytes = codec.encode({ kind: 'want-whole', pushes })
    for (let i = 0; i < 10; i += 1) nodes.handle('a', { type: 'message', from: 'b', bytes })
    expect(traffic.of('changes')).toHaveLength(before + 1)
  })
})

test('programs that are no node read short changes as whole ones', () => {
  const nodes = new Nodes(['a', 'b'])
  const reader = new MessageReader(new Uint8Array(16))
  const changes = new Set<string>()
  const send = nodes.network.send.bind(nodes.network)
  nodes.network.send = (from, to, bytes) => {
    const message = reader.read(bytes)
    const parts = message?.kind === 'changes' ? message.lives.flatMap((life) => life.parts) : []
    for (const part of parts) changes.add(Buffer.from(part).toString('hex'))
    send(from, to, bytes)
  }
  write(nodes, ['a'], 10)
  expect([...changes]).toEqual(nodes.stored('b').map((part) => Buffer.from(part).toString('hex')))
})
