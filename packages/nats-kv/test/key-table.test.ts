/** The key table: its content compared with a plain map, and its checksums. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { differencesOf, differingRanges, rowsIn } from '../src/merge/comparison.ts'
import { KeyTable, type Known } from '../src/merge/key-table.ts'
import { digestOf } from '../src/nats/digest.ts'

const write = fc.record({
  key: fc.nat(40).map((i) => `key.${i}`),
  ts: fc.nat(5),
  node: fc.constantFrom('a', 'b', 'ß'),
  value: fc.option(fc.constantFrom('1', '2'), { nil: undefined }),
  revision: fc.nat(),
})

type Write = typeof write extends fc.Arbitrary<infer Value> ? Value : never

function knownOf({ key, ts, node, value, revision }: Write): Known {
  const stamp = { ts, node }
  const bytes = value === undefined ? undefined : new TextEncoder().encode(value)
  return { revision, stamp, deleted: value === undefined, digest: digestOf({ key, value: bytes }, stamp) }
}

function tableOf(writes: readonly Write[]): KeyTable {
  const table = new KeyTable()
  for (const each of writes) table.set(each.key, knownOf(each))
  return table
}

describe('a table of keys', () => {
  it('has the latest entry of each key', async () => {
    await fc.assert(
      fc.property(fc.array(write, { maxLength: 60 }), (writes) => {
        const table = tableOf(writes)
        const oracle = new Map(writes.map((each) => [each.key, knownOf(each)]))
        expect([...table.keys()].map((key) => [key, table.get(key)])).toEqual([...oracle])
        expect(table.size).toBe(oracle.size)
        expect(table.live).toBe([...oracle.values()].filter(({ deleted }) => !deleted).length)
      }),
    )
  })

  it('grows', () => {
    const table = new KeyTable()
    for (let i = 0; i < 5_000; i += 1) {
      table.set(`${i}`, { revision: i, stamp: { ts: i, node: 'a' }, deleted: false, digest: [i, 2 * i] })
    }
    expect(table.get('4999')).toEqual({
      revision: 4_999,
      stamp: { ts: 4_999, node: 'a' },
      deleted: false,
      digest: [4_999, 9_998],
    })
    expect(table.get('0')?.digest).toEqual([0, 0])
  })

  it('has checksums that depend only on its content, and finds every key that differs', async () => {
    await fc.assert(
      fc.property(fc.array(write, { maxLength: 40 }), fc.array(write, { maxLength: 6 }), (shared, more) => {
        const ours = tableOf(shared)
        const last = [...new Map(shared.map((each) => [each.key, each])).values()]
        const theirs = tableOf(last.reverse())
        expect(theirs.total()).toBe(ours.total())
        for (const each of more) theirs.set(each.key, knownOf(each))
        const ranges = differingRanges(ours.sums(), theirs.sums())
        const found = differencesOf(rowsIn(ours, ranges), rowsIn(theirs, ranges))
        const differ = [...theirs.keys()].filter((key) => `${ours.get(key)?.digest}` !== `${theirs.get(key)?.digest}`)
        const named = [...found.ours, ...found.theirs].map(({ key }) => key)
        expect([...new Set(named)].sort()).toEqual(differ.sort())
        expect(ours.total() === theirs.total()).toBe(differ.length === 0)
      }),
    )
  })
})
