// Integration test: many random inputs.
/** Documents that no message can carry whole, over links on which pieces come late and more than once. */
import { type IncarnationKey, MessageCodec } from '@joinery/sync/replication'
import { seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { Nodes } from './nodes.ts'

/** Numbers of the messages that carry a piece, and that ask for one. */
const PART = 8
const WANT_PART = 9

const key = (i: number): IncarnationKey => ({ document: `d${i}`, incarnation: 'life' })

function writeLarge(nodes: Nodes, document: IncarnationKey): void {
  const random = seededRandom(document.document.charCodeAt(1))
  const text = Array.from({ length: 400_000 }, () => String.fromCharCode(33 + random.below(94))).join('')
  const set = (root: unknown) => (root as { body: { set(text: string): void } }).body.set(text)
  nodes.write('a', (doc) => doc.change(set), document)
}

describe('a repeated piece after the last one', () => {
  test('takes no room from later documents', () => {
    const nodes = new Nodes(['a', 'b'], { limits: { transfersBytesMax: 500_000 } })
    // Longer than a receiver waits until it asks again.
    Object.assign(nodes.network.faults.delayMs, { min: 200, max: 220 })
    const keys = Array.from({ length: 5 }, (_, i) => key(i))
    for (const each of keys) {
      writeLarge(nodes, each)
      nodes.run(30_000)
    }
    expect(keys.filter((each) => nodes.engines.get('b')?.stateOf(each) === 'alive')).toEqual(keys)
  })

  test('does not begin the same document again', () => {
    const nodes = new Nodes(['a', 'b'])
    nodes.run(3_000)
    writeLarge(nodes, key(0))
    while (nodes.engines.get('b')?.stateOf(key(0)) !== 'alive') nodes.run(1)
    const asked = nodes.sent.get(WANT_PART)
    expect(asked).toBeGreaterThan(0)
    const codec = new MessageCodec()
    const last = codec.decode(nodes.lastSent(PART))
    if (last.kind !== 'part') throw new Error('no piece was sent')
    const first = codec.encode({ ...last, offset: 0, bytes: last.bytes.subarray(0, 1_000) })
    nodes.handle('b', { type: 'message', from: 'a', bytes: first })
    nodes.run(10_000)
    expect(nodes.sent.get(WANT_PART)).toBe(asked)
  })
})

describe('made-up pieces', () => {
  const transfer = { high: 1, low: 2 }
  const piece = (offset: number, bytes: number, total = 400_000): Uint8Array =>
    new MessageCodec().encode({
      kind: 'part',
      life: key(0),
      ended: false,
      transfer,
      total,
      offset,
      bytes: new Uint8Array(bytes),
    })
  const send = (nodes: Nodes, from: string, bytes: Uint8Array): void =>
    nodes.handle('a', { type: 'message', from, bytes })

  test('that are too small begin no transfer', () => {
    const nodes = new Nodes(['a'])
    send(nodes, 'b', piece(0, 1))
    expect(nodes.sent.has(WANT_PART)).toBe(false)
    send(nodes, 'b', piece(0, 196_608))
    expect(nodes.sent.has(WANT_PART)).toBe(true)
  })

  test('are only accepted from the sender of the payload', () => {
    const nodes = new Nodes(['a'])
    send(nodes, 'b', piece(0, 196_608))
    const asked = nodes.sent.get(WANT_PART)
    send(nodes, 'c', piece(196_608, 196_608))
    expect(nodes.sent.get(WANT_PART)).toBe(asked)
  })
})

test('a change too large for a message counts as replicated only once a peer has it', () => {
  const nodes = new Nodes(['a', 'b'])
  nodes.run(3_000)
  nodes.part(['a'], ['b'])
  writeLarge(nodes, key(0))
  nodes.run(10_000)
  expect(nodes.outputs('replicated')).toEqual([])
  nodes.network.heal()
  nodes.run(10_000)
  expect(nodes.outputs('replicated').map(({ life: incarnation, counter, by }) => [incarnation, counter, by])).toEqual([
    [key(0), 1, 'b'],
  ])
})

describe('a whole document', () => {
  /** Another node begins with nothing, and where there is something no log says how it came about. */
  const join = (lifeBytesMax?: number): Nodes => {
    const nodes = new Nodes(['a', 'b'], {
      limits: { documentsLoadedMax: 1, foldBytesMin: 1, ...(lifeBytesMax && { lifeBytesMax }) },
    })
    nodes.isReading = true
    nodes.part(['a'], ['b'])
    writeLarge(nodes, key(0))
    nodes.run(5_000)
    nodes.edit('a', 'takes its place in memory', key(1))
    nodes.run(5_000)
    nodes.network.heal()
    nodes.run(30_000)
    return nodes
  }

  test('is sent up to a limit, and beyond it the operator is told now and then', () => {
    const last = new MessageCodec().decode(join().lastSent(PART))
    const largest = last.kind === 'part' ? last.total : 0
    expect(largest).toBeGreaterThan(400_000)
    const fits = join(largest)
    expect([fits.engines.get('b')?.stateOf(key(0)), fits.outputs('too-large')]).toEqual(['alive', []])
    const tooLarge = join(largest - 1)
    expect(tooLarge.engines.get('b')?.stateOf(key(0))).toBe('absent')
    expect(tooLarge.outputs('too-large', 'a')).toEqual([{ type: 'too-large', life: key(0), bytes: largest }])
  })

  test('arrives in pieces, several at a time', () => {
    const nodes = new Nodes(['a', 'b'])
    Object.assign(nodes.network.faults.delayMs, { min: 200, max: 200 })
    nodes.run(3_000)
    const set = (root: unknown) => (root as { body: { set(to: string): void } }).body.set('x'.repeat(1_000_000))
    nodes.write('a', (doc) => doc.change(set), key(0))
    for (let i = 0; i < 1_000 && !nodes.sent.has(PART); i += 1) nodes.run(10)
    const from = nodes.schedule.nowMs
    const isThere = () => nodes.engines.get('b')?.stateOf(key(0)) === 'alive'
    for (let i = 0; i < 2_000 && !isThere(); i += 1) nodes.run(10)
    expect(isThere()).toBe(true)
    // Six pieces, one after the other, would take 2.2 s.
    expect(nodes.schedule.nowMs - from).toBeLessThan(1_200)
  })
})
