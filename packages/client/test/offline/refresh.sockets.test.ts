import { systemHost } from '@joinery/http-client/common'
import { memoryStore } from '@joinery/storage/memory'
import { StoreError } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readRecord, recordName } from '../../src/local/records.ts'
import { keepOffline } from '../../src/offline.ts'
import { until } from '../live/support.ts'
import { append, keep, overriding, reasons, schema, startWorld, storedBody, subscriptions } from './world.ts'

const COUNT = process.env.JOINERY_SOAK ? 10_000 : 120
const DAY_MS = 86_400_000

test('closed and new documents become current, and others are left alone', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'other']) await world.share(id)
  const ann = world.start()
  await append(ann, 'n1', ' ann')
  const offline = keep(ann, { limits: { refreshMs: 30 } })
  await append(world.writer, 'n1', ' later')
  await world.share('n2')
  const now = Date.now()
  await until(() => offline.status.documents === 2)
  await expect.poll(async () => (await offline.availability('n1')).asOfMs).toBeGreaterThan(now)
  await world.disconnect(ann)
  expect(await reasons(offline, 'n1', 'n2', 'other')).toEqual(['opened', 'predicted', 'unlisted'])
  expect([await storedBody(ann, 'n1'), await storedBody(ann, 'n2')]).toEqual(['n1 ann later', 'n2'])
})

test(`a reconnect with ${COUNT} unchanged documents subscribes to none`, { timeout: 600_000 }, async () => {
  const world = await startWorld(
    COUNT < 1_000 ? { limits: { pageSizeMax: 100 }, serviceLimits: { listedDocumentsMax: 100 } } : {},
  )
  for (let from = 0; from < COUNT; from += 40) {
    await Promise.all(Array.from({ length: 40 }, (_, i) => append(world.writer, `n${from + i}`, 'text')))
  }
  const first = world.start({ auth: 'backend' })
  await keep(first).refresh()
  await first.close()
  const device = world.start({ auth: 'backend' })
  const [subscribed, offline] = [subscriptions(device), keep(device)]
  await offline.refresh()
  await world.disconnect(device)
  world.line.restore()
  await offline.refresh()
  expect(offline.status).toMatchObject({ documents: COUNT, error: undefined })
  expect(subscribed()).toEqual([])
  await append(world.writer, 'n7', '!')
  await offline.refresh()
  expect(subscribed()).toEqual(['n7'])
})

test('the budget goes to pins, opened and changed documents, and then stays as it is', async () => {
  const world = await startWorld()
  for (let i = 29; i >= 10; i -= 1) await world.share(`n${i}`, 'x'.repeat(1_000))
  const storage = memoryStore()
  const ann = world.start({ storage })
  const sizing = keep(ann, { bytesMax: 0, pinned: ['n29'] })
  await sizing.refresh()
  expect(sizing.status.documents).toBe(1)
  await sizing.close()
  const offline = keep(ann, { bytesMax: sizing.status.bytes * 3.8, pinned: ['n29'], limits: { openMsMin: 1 } })
  await offline.refresh()
  expect(await reasons(offline, 'n10', 'n11', 'n12')).toEqual(['predicted', 'predicted', 'no-room'])
  const doc = ann.open('n28', schema)
  await doc.loaded
  await expect.poll(() => storage.values('client/offline/"acme"/openings/')).toHaveLength(1)
  await doc.close()
  await append(world.writer, 'n27', '!')
  await offline.refresh()
  expect(await reasons(offline, 'n29', 'n28', 'n27', 'n10')).toEqual(['pinned', 'opened', 'predicted', 'no-room'])
  const subscribed = subscriptions(ann)
  await offline.refresh()
  expect([offline.status.documents, subscribed()]).toEqual([3, []])
})

test('a fetch is not an opening, but pins do not expire', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2']) await world.share(id)
  const storage = memoryStore()
  let aheadMs = 0
  const ann = world.start({ storage, host: { ...systemHost, nowMs: () => Date.now() + aheadMs } })
  const offline = keep(ann, { pinned: ['n2'], limits: { openMsMin: 1 } })
  await offline.refresh()
  aheadMs = 3 * DAY_MS
  await append(world.writer, 'n1', '!')
  await offline.refresh()
  const openedAt = async (id: string) => readRecord((await storage.value(recordName('acme', id)))!).openedAtMs
  expect(await openedAt('n1')).toBeLessThanOrEqual(Date.now())
  expect(await openedAt('n2')).toBeGreaterThan(Date.now() + DAY_MS)
  expect(await reasons(offline, 'n1')).toEqual(['predicted'])
  await ann.forget('n2')
  await expect.poll(() => reasons(offline, 'n2')).toEqual(['pinned'])
})

test.each(['open', 'forget', 'close'])('%s waits for the writes of a running fetch', async (action) => {
  const world = await startWorld()
  await world.share('n1')
  const store = memoryStore()
  let release: (() => void) | undefined
  const commit: typeof store.commit = async (change) => {
    if (!release)
      await new Promise<void>((resolve) => {
        release = resolve
      })
    return store.commit(change)
  }
  const ann = world.start({ storage: overriding(store, { commit }) })
  const offline = keep(ann)
  await until(() => release !== undefined)
  let isDone = false
  const task = action === 'open' ? append(ann, 'n1', '!') : action === 'forget' ? ann.forget('n1') : ann.close()
  void task.then(() => {
    isDone = true
  })
  await world.share('other')
  expect(isDone).toBe(false)
  release?.()
  await task
  if (action === 'open') expect([await storedBody(ann, 'n1'), ann.status.lastError]).toEqual(['n1!', undefined])
  if (action === 'forget') expect((await offline.availability('n1')).isAvailable).toBe(false)
  if (action === 'close') await expect(offline.refresh()).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
})

test('a full disk is reported, and the fetch is repeated', async () => {
  const world = await startWorld()
  await world.share('n1')
  const store = memoryStore()
  let isFull = true
  const commit: typeof store.commit = (change) =>
    isFull ? Promise.reject(new StoreError('STORE_FULL', 'disk full')) : store.commit(change)
  const ann = world.start({ storage: overriding(store, { commit }) })
  const offline = keep(ann, { limits: { retryMsMin: 200 } })
  await offline.refresh()
  expect(offline.status.error).toMatchObject({ code: 'CLIENT_STORAGE_FULL' })
  expect(await offline.availability('n1')).toMatchObject({ reason: 'pending', error: 'storage failed: disk full' })
  expect(ann.status.lastError).toBeUndefined()
  isFull = false
  await expect.poll(() => offline.status).toMatchObject({ documents: 1, error: undefined })
})

test('only pins are fetched while the browser saves data', async () => {
  const world = await startWorld()
  for (const id of ['n1', 'n2']) await world.share(id)
  vi.stubGlobal('navigator', { connection: { saveData: true } })
  onTestFinished(() => void vi.unstubAllGlobals())
  const offline = keep(world.start(), { pinned: ['n2'] })
  await offline.refresh()
  expect(await reasons(offline, 'n1', 'n2')).toEqual(['no-room', 'pinned'])
})

test('invalid options and a missing storage are reported', async () => {
  const { writer } = await startWorld()
  expect(() => keepOffline(writer)).toThrow('pass `collections`')
  expect(() => keep(writer, { bytesMax: Number.NaN })).toThrow('`bytesMax`')
  expect(() => keep(writer, { pinned: ['other'] })).toThrow('none of the `collections`')
  expect(() => keep(writer, { limits: { refreshMs: Number.POSITIVE_INFINITY } })).toThrow('`refreshMs`')
  expect(keep(writer)).toBe(keepOffline(writer))
  expect(() => keep(writer)).toThrow('already running')
  await expect(keepOffline(writer).refresh()).rejects.toThrow('requires a client with a `storage`')
})

test('pins are fetched although a proxy refuses the listing', async () => {
  const world = await startWorld({ policy: ({ action }) => action !== 'list' })
  await world.share('n1')
  const proxy = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => new Response('<html>', { status: 403 }))
  onTestFinished(() => proxy.mockRestore())
  const offline = keep(world.start(), { pinned: ['n1'] })
  await offline.refresh()
  expect(offline.status).toMatchObject({ documents: 1, error: { code: 'CLIENT_BAD_ANSWER' } })
  proxy.mockImplementation(async () => new Response('<html>', { status: 502 }))
  await expect(offline.refresh()).rejects.toThrow('status 502')
})
