import { join } from 'node:path'
import { levelStore } from '@joinery/storage/leveldb'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { sqliteStore } from '@joinery/storage/sqlite'
import type { Store } from '@joinery/sync'
import { replicationLimits } from '@joinery/sync/replication'
import { describe, expect, test, vi } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import type { JoineryNode } from '../src/index.ts'
import {
  closing,
  confirmed,
  converged,
  increment,
  set,
  temporaryDirectory,
  testNetwork,
  until,
  value,
  write,
} from './nodes.ts'

function code(attempt: Promise<unknown>): Promise<unknown> {
  return attempt.then(
    () => undefined,
    (error: { readonly code?: string }) => error.code,
  )
}

describe('nodes', () => {
  test('exchange their changes without a server', async () => {
    const network = testNetwork()
    const nodes = [
      await network.start({ node: 'a' }),
      await network.start({ node: 'b' }),
      await network.start({ node: 'c' }),
    ]
    const [a, b, c] = nodes as [JoineryNode, JoineryNode, JoineryNode]
    b.join(a.status().address)
    c.join(a.status().address)
    await Promise.all(
      nodes.map((node, i) => set(node, 'page', increment('visits', i + 1), write(`by ${i}`, 'was here'))),
    )
    await until(async () => ((await value(a, 'page')) as { visits: number }).visits === 6, 'all of it is there')
    await converged(nodes, 'page')
    const shown = (await value(c, 'page')) as Record<string, unknown>
    expect([shown.visits, Object.keys(shown).toSorted()]).toEqual([6, ['by 0', 'by 1', 'by 2', 'visits']])
  })

  test('that begin a document while disconnected begin the same one', async () => {
    const network = testNetwork()
    const [a, b] = [await network.start({ node: 'a' }), await network.start({ node: 'b' })]
    await Promise.all([set(a, 'page', increment('visits', 10)), set(b, 'page', increment('visits', 5))])
    a.join(b.status().address)
    await converged([a, b], 'page')
    expect(await value(b, 'page')).toEqual({ visits: 15 })
  })

  test('delete documents everywhere, and create them again', async () => {
    const network = testNetwork()
    const [a, b] = [await network.start({ node: 'a' }), await network.start({ node: 'b' })]
    a.join(b.status().address)
    await set(a, 'page', increment('visits', 3))
    await converged([a, b], 'page')
    await b.delete('page')
    await until(() => a.documents().length === 0, 'it is gone everywhere')
    expect([await code(a.delete('page')), await code(a.read('page', () => {}))]).toEqual([
      'NODE_DOCUMENT_MISSING',
      'NODE_DOCUMENT_MISSING',
    ])
    await set(a, 'page', increment('visits', 1))
    await converged([a, b], 'page')
    expect([await value(b, 'page'), a.documents(), b.documents()]).toEqual([{ visits: 1 }, ['page'], ['page']])
  })

  test('keep a document that was changed and deleted at once', async () => {
    const network = testNetwork()
    const [a, b] = [await network.start({ node: 'a' }), await network.start({ node: 'b' })]
    a.join(b.status().address)
    await set(a, 'page', increment('visits', 3), write('title', 'before'))
    await converged([a, b], 'page')
    const shown: string[] = []
    const stop = a.watch('page', (event) => void shown.push(event.type))
    a.isIsolated = true
    await set(a, 'page', increment('visits', 2))
    await b.delete('page')
    expect(b.documents()).toEqual([])
    a.isIsolated = false
    await until(() => b.documents().length === 1, 'it is back')
    await converged([a, b], 'page')
    expect(shown, 'who watches it reads it anew').toContain('reset')
    shown.length = 0
    await Promise.all([set(a, 'page', increment('visits')), set(b, 'page', increment('visits'))])
    await converged([a, b], 'page')
    expect([await value(b, 'page'), shown]).toEqual([{ title: 'before', visits: 7 }, ['change', 'change']])
    stop()
    await a.delete('page')
    await until(() => b.documents().length === 0, 'nobody knew better')
  })

  test('notify listeners of local and remote changes', async () => {
    const network = testNetwork()
    const [a, b] = [await network.start({ node: 'a' }), await network.start({ node: 'b' })]
    const told: string[] = []
    const stop = b.subscribe(({ document, origin }) => void told.push(`${origin} ${document}`))
    a.join(b.status().address)
    await set(a, 'page', increment('visits'))
    await until(() => told.includes('remote page'), 'the change of the other one is told')
    await set(b, 'mine', increment('visits'))
    expect(told).toContain('local mine')
    told.length = 0
    await a.delete('page')
    await until(() => told.includes('remote page'), 'its end is told')
    expect(b.documents()).toEqual(['mine'])
    stop()
    const before = told.length
    await set(b, 'mine', increment('visits'))
    expect(told).toHaveLength(before)
  })

  test('report when another node has a change', async () => {
    const network = testNetwork()
    const a = await network.start({ node: 'a', limits: { replicationMsMax: 2_000 } })
    expect(await a.edit('page', () => {}, { acknowledge: 'replicated' }), 'nothing was changed').toEqual([])
    const count = () => confirmed(a, 'page', increment('visits'))
    expect(await code(count())).toBe('NODE_NOT_REPLICATED')
    expect(await value(a, 'page'), 'it is stored here all the same').toEqual({ visits: 1 })
    const b = await network.start({ node: 'b' })
    a.join(b.status().address)
    await until(() => a.status().peers.length === 1, 'they are connected')
    await count()
    await converged([a, b], 'page')
  })

  test('that leave hand over their content first, and stay until another node has it', async () => {
    const network = testNetwork()
    const a = await network.start({ node: 'a', limits: { handOverMsMax: 45_000 } })
    const b = await network.start({ node: 'b' })
    a.join(b.status().address)
    await until(() => a.status().peers.length === 1, 'they are connected')
    for (const page of ['one', 'two', 'three']) await set(a, page, write('text', 'x'.repeat(300_000)))
    await a.stop({ leave: true })
    expect(b.documents()).toEqual(['one', 'three', 'two'])

    const alone = await testNetwork().start({ node: 'a', limits: { handOverMsMax: 50 } })
    await set(alone, 'page', increment('visits'))
    expect(await code(alone.stop({ leave: true }))).toBe('NODE_NOT_HANDED_OVER')
    expect(await value(alone, 'page'), 'it goes on').toEqual({ visits: 1 })
    await alone.stop({ leave: true, force: true })
    expect(await code(alone.delete('page'))).toBe('NODE_STOPPED')
  })

  test('that leave together do not rely on each other', async () => {
    const network = testNetwork()
    const limits = { handOverMsMax: 4_000 }
    const [a, b] = [await network.start({ node: 'a', limits }), await network.start({ node: 'b', limits })]
    a.join(b.status().address)
    await confirmed(a, 'page', increment('visits'))
    const codes = await Promise.all([a, b].map((node) => code(node.stop({ leave: true }))))
    expect(codes).toEqual(['NODE_NOT_HANDED_OVER', 'NODE_NOT_HANDED_OVER'])
  })

  test('that leave refuse writes, and accept them again if that is aborted', async () => {
    const a = await testNetwork().start({ node: 'a' })
    await set(a, 'page', increment('visits'))
    const patience = new AbortController()
    const left = code(a.handOver(patience.signal))
    expect(await code(set(a, 'page', increment('visits')))).toBe('NODE_STOPPED')
    patience.abort()
    expect(await left).toBe('NODE_NOT_HANDED_OVER')
    await set(a, 'page', increment('visits'))
    expect(await value(a, 'page')).toEqual({ visits: 2 })
  })

  test('can leave while others write', async () => {
    const network = testNetwork()
    const [a, b] = [await network.start({ node: 'a' }), await network.start({ node: 'b' })]
    a.join(b.status().address)
    await confirmed(a, 'page', increment('visits'))
    let isLeaving = true
    const writing = (async () => {
      while (isLeaving) {
        await set(b, 'other', increment('n'))
        await pace(100)
      }
    })()
    await a.stop({ leave: true }).finally(() => {
      isLeaving = false
    })
    await writing
  })

  test('refuse invalid names, edits that throw, and everything once they stopped', async () => {
    const network = testNetwork()
    const a = await network.start({ node: 'a' })
    for (const name of ['', 'a\nb', 'x'.repeat(257), '\ud800']) {
      expect(await code(set(a, name, increment('n'))), JSON.stringify(name)).toBe('NODE_DOCUMENT_INVALID')
    }
    await set(a, 'x'.repeat(256), increment('n'))
    await expect(
      a.edit('page', () => {
        throw new Error('not like this')
      }),
    ).rejects.toThrow('not like this')
    expect(a.documents()).toEqual(['x'.repeat(256)])
    await a.stop()
    await a.stop()
    expect(await code(set(a, 'page', increment('n')))).toBe('NODE_STOPPED')
    expect(() => a.status()).toThrow('not running')
  })

  test('refuse a store with several owners', async () => {
    const store = closing(memoryStore())
    const shared: Store = Object.create(store, { identity: { value: { ...store.identity, seat: 'seat-1' } } })
    expect(await code(testNetwork().start({ node: 'a', store: shared }))).toBe('NODE_STORE_SHARED')
  })

  test('fold long logs, and have all content after a restart', async () => {
    const network = testNetwork()
    const directory = temporaryDirectory()
    const path = join(directory, 'a.sqlite')
    const first = await sqliteStore({ path })
    const a = await network.start({ node: 'a', store: first, replication: { foldBytesMin: 2_000 } })
    for (let i = 0; i < 200; i += 1) await set(a, 'page', increment('visits'), write('last', `visit ${i}`))
    const head = await first.documents('node', { limit: 10 })
    expect(head.items[0]!.snapshotVersion).toBeGreaterThan(0)
    const { digest } = a.status().replication
    await a.stop()
    await first.close()
    const again = await network.start({ node: 'a', store: closing(await sqliteStore({ path })) })
    expect(again.status().replication.digest).toBe(digest)
    expect(await value(again, 'page')).toEqual({ last: 'visit 199', visits: 200 })
    expect(replicationLimits.foldBytesMin).toBeGreaterThan(2_000)
  })

  test('postpone compactions that the store cannot keep up with', async () => {
    const store = closing(await memoryPlace()())
    const [compact, slow] = [store.compact.bind(store), [] as (() => void)[]]
    const compactions = vi.spyOn(store, 'compact').mockImplementation(async (...given) => {
      await new Promise<void>((resolve) => slow.push(resolve))
      return compact(...given)
    })
    const a = await testNetwork().start({ node: 'a', store })
    for (let i = 0; i < 20; i += 1) await set(a, `page-${i}`, write('text', 'x'.repeat(400_000)))
    compactions.mockImplementation(compact)
    for (const resume of slow) resume()
    expect(slow.length).toBeLessThan(10)
    for (let i = 0; i < 20; i += 1) await set(a, `page-${i}`, increment('visits'))
    await expect.poll(() => compactions.mock.calls.length).toBe(20)
  })
})

describe.each([
  ['memory', () => memoryPlace()],
  ['sqlite', () => filePlace((path) => sqliteStore({ path }))],
  ['leveldb', () => filePlace((path) => levelStore({ path }))],
] as const)('a node on %s', (_, newPlace) => {
  test('keeps documents, deletions and its actor over restarts', async () => {
    const network = testNetwork()
    const open = newPlace()
    const b = await network.start({ node: 'b' })
    let store = await open()
    let a = await network.start({ node: 'a', store })
    a.join(b.status().address)
    const { actor, storeId } = a.status()
    await set(a, 'page', increment('visits', 1))
    await set(a, 'gone', increment('visits', 1))
    await a.delete('gone')
    await converged([a, b], 'page')
    for (let restart = 0; restart < 2; restart += 1) {
      await a.stop()
      await store.close()
      await set(b, 'page', increment('visits', 10))
      store = await open()
      a = await network.start({ node: 'a', store })
      expect([a.status().actor, a.status().storeId]).toEqual([actor, storeId])
      expect(a.documents()).toEqual(['page'])
      a.join(b.status().address)
      await set(a, 'page', increment('visits', 1))
      await until(
        async () => JSON.stringify(await value(a, 'page')) === JSON.stringify({ visits: 12 + restart * 11 }),
        'both',
      )
      await converged([a, b], 'page')
    }
    await set(a, 'gone', increment('visits', 5))
    await converged([a, b], 'gone')
    expect(await value(b, 'gone')).toEqual({ visits: 5 })
    await a.stop()
    await store.close()
  })
})

function memoryPlace(): () => Promise<Store> {
  const medium = memoryMedium()
  return async () => memoryStore({ medium })
}

function filePlace(open: (path: string) => Promise<Store>): () => Promise<Store> {
  const path = join(temporaryDirectory(), 'store')
  return () => open(path)
}
