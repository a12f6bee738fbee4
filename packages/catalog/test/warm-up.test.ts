import { isFragmented } from '@joinery/query'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { internals } from '../src/internals.ts'
import { catalogLimits } from '../src/limits.ts'
import { runQuery } from '../src/query/query.ts'
import { sampleQueries } from '../src/query/sample-queries.ts'
import { type Entry, Table } from '../src/query/table.ts'
import { catalog, closing, contentOf } from './catalogs.ts'

const metadata = { status: 'done', size: -1.5, name: 'a "quoted" \\ (name) OR', at: '2026-01-02', 'a b': 1, list: [1] }

test('samples are valid queries for any entry, and most of them find it', () => {
  for (const id of ['vm-1-snap', 'a "b" \\', '*', 'ß']) {
    const entry: Entry = { kind: 'images', id, metadata }
    const table = new Table({ limits: catalogLimits, indexed: [] })
    table.ofKind.images.set(id, metadata)
    const missed = [...sampleQueries(entry)].filter((request) => !runQuery(table, request, catalogLimits).items[0])
    expect(missed.filter(({ q = '' }) => !/^\w+(!=|>[^=])/.test(q))).toEqual([])
  }
})

test('a catalog that warms up starts with combined indexes, even if its limits refuse the samples', async () => {
  const store = closing(memoryStore())
  const first = await catalog('a', { store })
  for (let i = 0; i < 20; i += 1) await first.add({ kind: 'images', id: `image-${i}` }, metadata)
  const content = contentOf(first)
  await first.stop()
  for (const warmUp of [false, true]) {
    const again = await catalog('a', { store, warmUp, catalog: { queryBytesMax: 8 } })
    const images = internals.get(again)?.table.ofKind.images
    expect([images && isFragmented(images), contentOf(again)]).toEqual([!warmUp, content])
    await again.stop()
  }
})
