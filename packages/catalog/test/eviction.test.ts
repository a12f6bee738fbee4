import { catalogLoaded } from '@joinery/catalog'
import { expect, onTestFinished, test } from 'vitest'
import { ManualPressure } from '../../sync/test/manual-pressure.ts'
import { conflictsLoaded } from '../src/internals.ts'
import { catalog, codeOf, contentOf, everyDelta, wired } from './catalogs.ts'

const entry = { kind: 'images', id: 'debian' } as const

test('an evicted shard is released, serves queries, and is reloaded for a write', async () => {
  const memoryPressure = new ManualPressure()
  const a = await catalog('a', { memoryPressure })
  await a.add(entry, { size: 1 })
  const before = [a.versions(), contentOf(a)]
  memoryPressure.evict()
  expect(await codeOf(() => a.explain(entry))).toBe('OVERLOADED')
  expect([a.versions(), contentOf(a)]).toEqual(before)
  await a.update(entry, { name: 'Debian' })
  expect(a.get(entry)?.metadata).toEqual({ size: 1, name: 'Debian' })
  await a.stop()
  expect(memoryPressure.caches.size).toBe(0)
})

test('deltas, conflicts and explanations are complete under constant eviction', async () => {
  const memoryPressure = new ManualPressure()
  const timer = setInterval(() => memoryPressure.evict(), 1)
  onTestFinished(() => clearInterval(timer))
  const [a, b] = [await catalog('a', { memoryPressure }), await catalog('b', { memoryPressure })]
  const entries = Array.from({ length: 30 }, (_, i) => ({ ...entry, id: `image-${i}` }))
  for (const each of entries) await Promise.all([a.add(each, { size: 1 }), b.add(each, { size: 2 })])
  for (const from of [a, b]) {
    memoryPressure.evict()
    await catalogLoaded(from)
    await (from === a ? b : a).apply(wired(everyDelta(from, 'other')))
  }
  memoryPressure.evict()
  expect([a.versions(), contentOf(a)]).toEqual([b.versions(), contentOf(b)])
  await conflictsLoaded(a)
  expect(a.conflicts().items).toHaveLength(entries.length)
  const loading = catalogLoaded(a, entries)
  memoryPressure.evict()
  await loading
  for (const each of entries) expect(a.explain(each)).toBeDefined()
})
