/** Changes are sent and confirmed only once they are durable, and then survive a restart. */
import { memoryStore } from '@joinery/storage/memory'
import { type Store, StoreError } from '@joinery/sync'
import { ReplicationError } from '@joinery/sync/replication'
import { expect, test, vi } from 'vitest'
import { drainEventLoop } from '../../../scripts/vitest/pace.ts'
import { memoryNetwork } from '../../transport/test/support/memory-network.ts'
import type { EntryKey } from '../src/index.ts'
import { documentOf, shardOf } from '../src/model/shards.ts'
import { bytesOf, catalog, closing, contentOf, everyDelta, scheduler, until, wired } from './catalogs.ts'

/** A store with some members replaced. It is closed at the end of the test. */
function changed(inner: Store, members: Partial<Store>): Store {
  return new Proxy(inner, {
    get(target, name) {
      const member: unknown = Reflect.get(name in members ? members : target, name)
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}

/** A store whose commits wait until they are released. */
function held(): { readonly store: Store; readonly release: () => void; readonly commits: () => number } {
  const inner = closing(memoryStore())
  let commits = 0
  let release = (): void => {}
  const gate = new Promise<void>((resolve) => {
    release = resolve
  })
  const commit: Store['commit'] = async (step) => {
    commits += 1
    await gate
    return await inner.commit(step)
  }
  return { store: changed(inner, { commit }), release: () => release(), commits: () => commits }
}

test('a node sends its own deltas only when they are durable', async () => {
  const { store, release, commits } = held()
  const a = await catalog('a', { store })
  const entry = { kind: 'images', id: 'i' } as const
  const adding = a.add(entry, { size: 1 })
  await until(() => commits() > 0)
  expect(a.get(entry)?.metadata, 'shown at once').toEqual({ size: 1 })
  expect(everyDelta(a, 'x')).toEqual([])
  release()
  await adding
  expect(everyDelta(a, 'x')).toHaveLength(2)
})

test('a delta is confirmed only when it is durable, even if it arrives twice', async () => {
  const source = await catalog('source')
  await source.add({ kind: 'images', id: 'i' })
  const deltas = wired(everyDelta(source, 'x'))
  const { store, release, commits } = held()
  const a = await catalog('a', { store })
  const confirmed: string[] = []
  const first = a.apply(deltas).then(({ applied }) => confirmed.push(`applied ${applied}`))
  await until(() => commits() > 0)
  const second = a.apply(deltas).then(({ stale }) => confirmed.push(`stale ${stale}`))
  await drainEventLoop()
  expect(confirmed).toEqual([])
  release()
  await Promise.all([first, second])
  expect(confirmed.sort()).toEqual(['applied 1', 'stale 1'])
})

test('after a restart, all entries exist, and own deltas are sent again', async () => {
  const store = closing(memoryStore())
  const a = await catalog('a', { store })
  for (let i = 0; i < 40; i += 1)
    await a.add({ kind: i % 2 ? 'images' : 'snapshots', id: `e${i}` }, { status: `s${i % 3}`, i })
  for (let i = 0; i < 40; i += 4) await a.remove({ kind: 'snapshots', id: `e${i}` })
  const [bytes, content, versions] = [await bytesOf(a), contentOf(a), a.versions()]
  await a.stop()
  const again = await catalog('a', { store })
  expect([await bytesOf(again), contentOf(again), again.versions()]).toEqual([bytes, content, versions])
  expect(again.query({ q: 'status:s1' }).items).toEqual(a.query({ q: 'status:s1' }).items)
  const other = await catalog('b')
  await other.apply(wired(everyDelta(again, 'x')))
  expect(other.versions()).toEqual(versions)
})

test('a shard is read again if the node was too busy when its document was reset', async () => {
  const store = closing(memoryStore())
  const entry = { kind: 'images', id: 'i' } as const
  const first = await catalog('a', { store })
  await first.add(entry)
  // Stopping stores the index, so nothing is left that would read the shard anyway.
  await first.stop()
  const a = await catalog('a', { store })
  expect(a.get(entry)).toBeDefined()
  vi.spyOn(a.node, 'read').mockRejectedValueOnce(new ReplicationError('REPLICATION_BUSY', 'no room for more'))
  await a.node.delete(documentOf(shardOf(entry)))
  await until(() => a.get(entry) === undefined)
})

/** A store that has lost the document with an entry. */
function unreadable(inner: Store, entry: EntryKey): Store {
  const lost = documentOf(shardOf(entry))
  const log: Store['log'] = async (key, options) => {
    if (key.id.startsWith(lost)) throw new StoreError('STORE_IO', 'not readable')
    return await inner.log(key, options)
  }
  return changed(inner, { log })
}

test('a lost document is restored by deltas', async () => {
  const entry = { kind: 'images', id: 'i' } as const
  const inner = closing(memoryStore())
  const [a, b] = [await catalog('a'), await catalog('b', { store: inner })]
  await a.add(entry, { x: 1 })
  await b.apply(wired(everyDelta(a, 'x')))
  const before = b.node.status().actor
  await b.stop()
  const again = await catalog('b', { store: unreadable(inner, entry) })
  expect(again.get(entry)).toBeUndefined()
  // The new actor tells other programs that earlier deltas are missing.
  expect(again.node.status().actor).not.toBe(before)
  expect(await again.apply(wired(everyDelta(a, 'x')))).toEqual({ applied: 2, stale: 0, waiting: [] })
  await again.update(entry, { x: 2 })
  expect(again.get(entry)?.metadata).toEqual({ x: 2 })
})

test('a lost document is fetched from other nodes, while the rest is available', async () => {
  const network = memoryNetwork({ scheduler })
  const on = (node: string) => ({ transports: [network.transport({ node, region: 'r' })] })
  const inner = closing(memoryStore())
  const a = await catalog('a', on('a'))
  const b = await catalog('b', { ...on('b'), store: inner })
  b.node.join(a.node.status().address)
  for (let i = 0; i < 30; i += 1) await a.add({ kind: 'images', id: `i${i}` }, { x: i })
  await until(() => JSON.stringify(b.versions()) === JSON.stringify(a.versions()))
  const before = contentOf(b)
  await b.stop()
  const damaged = unreadable(inner, { kind: 'images', id: 'i7' })
  const alone = await catalog('b', { store: damaged })
  expect(alone.get({ kind: 'images', id: 'i7' })).toBeUndefined()
  expect((contentOf(alone) as unknown[]).length).toBeGreaterThan(20)
  await alone.stop()
  const again = await catalog('b', { ...on('b'), store: damaged })
  again.node.join(a.node.status().address)
  await until(() => again.get({ kind: 'images', id: 'i7' }) !== undefined)
  await until(() => JSON.stringify(again.versions()) === JSON.stringify(a.versions()))
  expect(contentOf(again)).toEqual(before)
  await again.update({ kind: 'images', id: 'i7' }, { x: 'again' })
  await until(() => a.get({ kind: 'images', id: 'i7' })?.metadata.x === 'again')
})
