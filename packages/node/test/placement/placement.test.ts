import { boundedCounter, type Doc } from '@joinery/core'
import { type DocumentKey, StoreError } from '@joinery/sync'
import { expect, it, vi } from 'vitest'
import { metricsSection, registered } from '../../../server/test/registered-metrics.ts'
import { nodeTokens, type PlacementRule, placementMetrics, placementOf } from '../../src/index.ts'
import { confirmed, converged, increment, set, until } from '../nodes.ts'
import { inEurope, read, settled, storeWith, threeNodes } from './cluster.ts'

it('reads, writes, lists and deletes through a node that stores nothing', async () => {
  const { paris, berlin, tokyo, all, store } = await threeNodes()
  const news = vi.fn()
  tokyo.subscribe(news)
  expect(placementOf(tokyo).status()).toBeUndefined()
  await placementOf(paris).place(inEurope)
  await settled(all)
  expect(news).not.toHaveBeenCalled()
  await confirmed(tokyo, 'eu/a', increment('n'))
  expect([paris.documents(), berlin.documents(), tokyo.documents()]).toEqual([['eu/a'], ['eu/a'], []])
  await confirmed(paris, 'eu/a', increment('n'))
  expect(await read(tokyo, 'eu/a')).toEqual({ n: 2 })
  await tokyo.submit('eu/b', [await paris.read('eu/a', (doc) => doc.snapshot())])
  await converged([paris, berlin], 'eu/b')
  expect(await placementOf(tokyo).list()).toEqual({ documents: ['eu/a', 'eu/b'], unanswered: [] })
  await tokyo.delete('eu/a')
  await until(() => all.every((node) => !node.documents().includes('eu/a')))
  await expect(read(tokyo, 'eu/a')).rejects.toMatchObject({ code: 'NODE_DOCUMENT_MISSING' })
  await confirmed(tokyo, 'eu/a', increment('n', 7))
  expect(await read(berlin, 'eu/a')).toEqual({ n: 7 })
  expect(JSON.stringify(await store.documents('node', { limit: 100, deleted: true }))).not.toContain('eu/')
})

it.each([true, false])('gets a document back without a fork (store can forget: %s)', async (canForget) => {
  const store = storeWith(() => (canForget ? {} : { forget: undefined }))
  const { paris, tokyo, all, startTokyo } = await threeNodes({ store })
  await set(tokyo, 'eu/a', increment('n'))
  const { actor } = tokyo.status()
  await placementOf(tokyo).place(inEurope)
  await settled(all)
  await until(() => !placementOf(tokyo).status()?.isErasing)
  expect(placementOf(tokyo).status()?.residue).toEqual(canForget ? undefined : expect.stringContaining('keeps'))
  expect(tokyo.documents()).toEqual([])
  expect(tokyo.actorOf('eu/a')).not.toBe(actor)
  await confirmed(paris, 'eu/a', increment('n'))
  await placementOf(tokyo).unplace('eu/*')
  await set(tokyo, 'eu/a', increment('n'))
  await converged(all, 'eu/a')
  expect(all.flatMap((node) => node.status().forks)).toEqual([])
  for (const node of all.slice(0, 2)) node.isIsolated = true
  await tokyo.stop()
  expect(await read(await startTokyo(), 'eu/a')).toEqual({ n: 3 })
})

it('keeps the credits of the documents that stay, also after a restart', async () => {
  const store = storeWith(({ identity }) => ({ identity: { ...identity, continuous: true } }))
  const { tokyo, all, startTokyo } = await threeNodes({ store })
  const stock = (doc: Doc) => doc.field('stock', boundedCounter())
  const staying = ['common', 'eu/embassy/a']
  for (const name of [...staying, 'eu/a']) await tokyo.edit(name, (doc) => stock(doc).increment(5))
  await placementOf(tokyo).place({ pattern: 'eu/embassy/*', nodes: ['tokyo'] })
  await placementOf(tokyo).place({ pattern: 'eu/*', nodes: ['paris'] })
  await settled(all)
  await until(() => !placementOf(tokyo).status()?.isErasing)
  const replacement = tokyo.actorOf('eu/a')
  await tokyo.stop()
  const again = await startTokyo()
  for (const name of staying) expect(await again.read(name, (doc) => stock(doc).rights())).toBe(5)
  expect(again.actorOf('eu/a')).toBe(replacement)
  expect(replacement).not.toBe(again.status().actor)
})

it('moves credits and watches with their document', async () => {
  const { paris, tokyo, all } = await threeNodes()
  const stock = (doc: Doc) => doc.field('stock', boundedCounter())
  await tokyo.edit('eu/a', (doc) => stock(doc).increment(5))
  const listener = vi.fn()
  tokyo.watch('eu/a', listener)
  await placementOf(tokyo).place({ pattern: 'eu/*', nodes: ['paris'] })
  await settled(all)
  listener.mockClear()
  await paris.edit('eu/a', (doc) => stock(doc).decrement(5))
  await until(() => listener.mock.calls.length > 0)
  expect(listener).toHaveBeenLastCalledWith({ type: 'reset' })
  expect(await read(tokyo, 'eu/a')).toEqual({ stock: 0 })
})

it('gives an owner the credits that another node adds, also in a new document', async () => {
  const { paris, tokyo, all } = await threeNodes()
  const stock = (doc: Doc) => doc.field('stock', boundedCounter())
  await placementOf(tokyo).place({ pattern: 'eu/*', nodes: ['paris'] })
  await settled(all)
  for (const amount of [5, 3]) await tokyo.edit('eu/a', (doc) => stock(doc).increment(amount))
  expect(await tokyo.read('eu/a', (doc) => stock(doc).rights())).toBe(0)
  await tokyo.stop()
  await paris.edit('eu/a', (doc) => stock(doc).decrement(8))
  expect(await read(paris, 'eu/a')).toEqual({ stock: 0 })
})

it('retries a failed drop, and erases after a restart if it could not before', async () => {
  const failure = new StoreError('STORE_IO', 'the disk failed')
  const scrub = vi.fn().mockRejectedValue(failure)
  const store = storeWith((real) => ({
    scrub,
    forget: vi.fn(async (keys: DocumentKey[]) => real.forget?.(keys)).mockRejectedValueOnce(failure),
  }))
  const storeFailed = vi.fn()
  const { tokyo, startTokyo } = await threeNodes({ store, observer: { storeFailed } })
  await set(tokyo, 'eu/a', increment('n'))
  await placementOf(tokyo).place(inEurope)
  await until(() => storeFailed.mock.calls.length >= 2)
  await tokyo.stop()
  scrub.mockResolvedValue('a trace')
  const again = await startTokyo()
  expect(again.documents()).toEqual([])
  await expect.poll(() => placementOf(again).status()).toMatchObject({ isErasing: false, residue: 'a trace' })
})

it.each([
  {},
  { pattern: 'a*b' },
  { pattern: '*', copies: 0 },
  { pattern: '*', regions: 'eu' },
  { pattern: '*', region: 'eu' },
  { pattern: '*', regions: [] },
  { pattern: '*', regions: ['mars'] },
  { pattern: '*', nodes: ['rome'] },
])('refuses the rule %j', async (rule) => {
  const placement = placementOf((await threeNodes()).paris)
  await expect(placement.place(rule as PlacementRule)).rejects.toMatchObject({ code: 'PLACEMENT_INVALID' })
  expect(placement.status()).toBeUndefined()
})

it('reports shards with too few copies until their rule is removed', async () => {
  const placement = vi.fn()
  const { tokyo } = await threeNodes({ observer: { placement } })
  const metrics = placementMetrics(placementOf(tokyo))
  await placementOf(tokyo).place({ pattern: 'eu/*', regions: inEurope.regions })
  expect(await metrics.text()).toContain('joinery_node_shards_under_replicated{rule="eu/*"} 256\n')
  expect(placement).toHaveBeenCalledWith({ type: 'copies', underReplicated: 256, unavailable: 0 })
  await placementOf(tokyo).unplace('eu/*')
  expect(await metrics.text()).not.toContain('eu/*')
})

it('docs/reference/metrics.md has the placement metrics (JOINERY_UPDATE_DOCS=1 writes it)', () => {
  const all = registered(() => placementMetrics({ status: () => undefined }))
  const { found, expected } = metricsSection('packages/node/src/metrics/placement-metrics.ts', all)
  expect(found).toBe(expected)
})

it('honours tokens that were issued and used on a node without the document', async () => {
  const { paris, tokyo, all } = await threeNodes()
  await placementOf(paris).place(inEurope)
  await settled(all)
  await confirmed(tokyo, 'eu/a', increment('n'))
  const { token } = await nodeTokens(tokyo).read('eu/a', () => {})
  const after = await nodeTokens(tokyo).delete('eu/a', { after: token })
  for (const node of all) {
    await expect(nodeTokens(node).read('eu/a', () => {}, { after })).rejects.toMatchObject({
      code: 'NODE_DOCUMENT_MISSING',
    })
  }
})
