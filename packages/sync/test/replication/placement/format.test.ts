/** Nodes of different releases must compute the same owners, and read each other's calls. */
import { seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import { survey } from '../../../src/replication/catch-up/wire.ts'
import type { Codec } from '../../../src/replication/messages/codecs.ts'
import { Layout } from '../../../src/replication/placement/layout.ts'
import { hashName, ownerChoice } from '../../../src/replication/placement/owners.ts'
import type { PlacementRule } from '../../../src/replication/placement/ports.ts'
import {
  borrow,
  changed,
  complete,
  decode,
  encode,
  heir,
  match,
  offer,
  report,
  request,
  watch,
} from '../../../src/replication/placement/wire.ts'

function layoutOf(count: number, rules: readonly PlacementRule[] = [{ pattern: '*' }]): Layout {
  const nodes = Array.from({ length: count }, (_, i) => ({ node: `n${i}`, region: `r${i % 3}`, isRetired: false }))
  return new Layout({ rules, removed: [], nodes }, '')
}

it('keeps the shards and owners of version 1', () => {
  const shards = ['a', 'eu/zoë'].map((document) => layoutOf(12).shardOf(document))
  expect(shards.map(({ name, owners }) => `${name} ${owners}`)).toMatchInlineSnapshot(`
    [
      "*#225 n10,n8,n0",
      "*#231 n10,n5,n6",
    ]
  `)
})

it('applies the most specific pattern', () => {
  const layout = layoutOf(
    3,
    ['eu/*', 'eu/de/*', 'eu/de/1'].map((pattern) => ({ pattern })),
  )
  const patterns = ['eu', 'eu/', 'eu/de', 'eu/de/1', 'eu/de/12'].map((name) => layout.shardOf(name).rule?.pattern)
  expect(patterns).toEqual([undefined, 'eu/*', 'eu/*', 'eu/de/1', 'eu/de/*'])
})

it.each([3, 4, 12, 47])('moves copies only to a node that joins %i others, and keeps one in each region', (count) => {
  const before = layoutOf(count).shardsOf('*')
  const after = layoutOf(count + 1).shardsOf('*')
  const gained = after.flatMap(({ owners }, i) => owners.filter((node) => !before[i]?.owners.includes(node)))
  expect(new Set(gained)).toEqual(new Set([`n${count}`]))
  for (const { owners } of after) expect(new Set(owners.map((node) => Number(node.slice(1)) % 3)).size).toBe(3)
})

/** Ranks all nodes, as the protocol describes it. */
function naiveOwners(shard: string, nodes: readonly { node: string; region: string }[], copies: number): string[] {
  const weightOf = (node: string): number => {
    let x = BigInt(hashName(shard).low) ^ BigInt(hashName(node).low)
    x = BigInt.asUintN(32, (x ^ (x >> 16n)) * 0x85ebca6bn)
    x = BigInt.asUintN(32, (x ^ (x >> 13n)) * 0xc2b2ae35n)
    return Number(x ^ (x >> 16n))
  }
  return nodes
    .map((each) => ({ ...each, weight: weightOf(each.node) }))
    .sort((a, b) => b.weight - a.weight)
    .map(({ node, region }, i, all) => ({
      node,
      turn: all.slice(0, i).filter((each) => each.region === region).length,
    }))
    .sort((a, b) => a.turn - b.turn)
    .slice(0, copies)
    .map(({ node }) => node)
}

it('selects the same owners as a full ranking', () => {
  const random = seededRandom(1)
  for (let i = 0; i < 500; i += 1) {
    const [regions, copies, length] = [1 + random.below(6), 1 + random.below(9), random.below(40)]
    const nodes = Array.from({ length }, (_, n) => ({ node: `${i}-${10 + n}`, region: `r${random.below(regions)}` }))
    expect(ownerChoice(nodes, copies)(`*#${i}`)).toEqual(naiveOwners(`*#${i}`, nodes, copies))
  }
})

function expectBytes<T>(codec: Codec<T>, value: T, hex: string): void {
  const bytes = new Uint8Array(Buffer.from(hex.replaceAll(' ', ''), 'hex'))
  expect([encode(codec, value), decode(codec, bytes)]).toEqual([bytes, value])
}

it('encodes calls as the protocol specifies', () => {
  const [key, bytes] = [{ document: 'd', incarnation: '1' }, Uint8Array.of(9)]
  expectBytes(
    request,
    { procedure: 1, received: 2, call: 3, turn: 6, total: 5, offset: 4, bytes },
    '01 02 03 06 05 04 0109',
  )
  const shared = [{ shard: 3, root: { low: 4, high: 5 }, count: 6, isComplete: true }]
  expectBytes(report.result, { handingOver: 7, leaving: [2], shared }, '07 0102 01 03 0400000005000000 06 01')
  expectBytes(
    offer.argument,
    { version: 'a', offered: [{ key, entries: [], tombstone: bytes }] },
    '0161 01 01640131 00 0109',
  )
  expectBytes(match.argument, { version: 'a', shard: 2, items: [{ low: 4, high: 5 }] }, '0161 02 01 0400000005000000')
  expectBytes(match.result, { equal: [true, false], wantsContent: true }, '020100 01')
  expectBytes(
    borrow.result,
    { state: 'changes', key, parts: [bytes], silent: ['n'], isBehind: true },
    '02 01640131 010109 01016e 01',
  )
  const samples = [{ shard: 2, root: { low: 4, high: 5 }, cells: [] }]
  expectBytes(survey.argument, { version: 'a', samples }, '0161 01 02 0400000005000000 00')
  const targets = [{ key, ended: true, entries: [] }]
  expectBytes(survey.result, [{ isCurrent: true, state: 'listed', targets }], '01 01 00 01 01640131 01 00')
  expectBytes(complete.argument, { version: 'a', slices: [{ pattern: 2, buckets: [0, 255] }] }, '0161 01 02 02 00 ff01')
  expectBytes(heir.argument, { version: 'a', key }, '0161 01640131')
  expectBytes(heir.result, [], '00')
  expectBytes(watch.argument, ['d'], '01 0164')
  expectBytes(changed.argument, [{ document: 'd', item: { low: 4, high: 5 } }], '01 0164 0400000005000000')
})
