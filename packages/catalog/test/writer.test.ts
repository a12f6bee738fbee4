/** Batches and conditions. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Catalog, type EntryKey, type EntryWrite, entityTag, type QueryItem } from '../src/index.ts'
import { shardOf } from '../src/model/shards.ts'
import { catalog, codeOf, everyDelta, wired } from './catalogs.ts'

/** Entries of one shard, which share changes. */
const neighbours = Array.from({ length: 12_000 }, (_, i): EntryKey => ({ kind: 'images', id: `i${i}` }))
  .filter((entry) => shardOf(entry) === '00')
  .slice(0, 40)

const all = (of: Catalog) => of.query({ limit: 1_000 }).items

test('a batch has the outcomes and the effect of its writes in turn, also on another node', async () => {
  const tags = fc.constantFrom(undefined, undefined, '*', entityTag({ metadata: { x: 1 } }))
  const write = fc.record({
    entry: fc.constantFrom(...neighbours.slice(0, 3), { kind: 'snapshots' as const, id: 's' }),
    op: fc.constantFrom('add' as const, 'add' as const, 'update' as const, 'remove' as const),
    metadata: fc.constantFrom({}, { x: 1 }, { x: 2, y: null }),
    ifMatch: tags,
    ifNoneMatch: tags,
  })
  const [batched, single, other] = [await catalog('a'), await catalog('b'), await catalog('c')]
  await fc.assert(
    fc.asyncProperty(fc.array(write, { maxLength: 20, size: 'max' }), async (writes) => {
      const expected: object[] = []
      for (const { entry, op, metadata, ...conditions } of writes) {
        const written = op === 'remove' ? single.remove(entry, conditions) : single[op](entry, metadata, conditions)
        expected.push(
          await written.then(
            ({ created }) => ({
              ...entry,
              created,
              ...(op !== 'remove' && { etag: entityTag(single.get(entry) as QueryItem) }),
            }),
            ({ code }) => ({ ...entry, code }),
          ),
        )
      }
      expect(await batched.batch(writes.map(({ entry, ...rest }) => ({ ...entry, ...rest })))).toMatchObject(expected)
      expect(all(batched)).toEqual(all(single))
    }),
    { numRuns: 20 },
  )
  await other.apply(wired(everyDelta(batched, 'c')))
  expect(all(other)).toEqual(all(single))
})

test('of concurrent writes with the same condition, a node makes one', async () => {
  const node = await catalog('a')
  const entry: EntryKey = { kind: 'images', id: 'i' }
  const race = async (write: (n: number) => Promise<unknown>) =>
    (await Promise.all([1, 2, 3].map((n) => codeOf(() => write(n))))).filter((code) => code === 'CONDITION_FAILED')
  expect(await race((n) => node.add(entry, { n }, { ifNoneMatch: '*' }))).toHaveLength(2)
  const ifMatch = entityTag(node.get(entry) as QueryItem)
  expect(await race((owner) => node.update(entry, { owner }, { ifMatch }))).toHaveLength(2)
  expect(node.get(entry)?.metadata).toEqual({ n: 1, owner: 1 })
})

test('small entries of a shard share a change, and large ones do not', async () => {
  const node = await catalog('a')
  const changes = async (note: string) => {
    const outcomes = await node.batch(
      neighbours.map((entry): EntryWrite => ({ op: 'add', ...entry, metadata: { note } })),
    )
    return new Set(outcomes.map((each) => 'change' in each && each.change)).size
  }
  expect([await changes('x'), await changes('x'.repeat(5_000))]).toEqual([3, 40])
})
