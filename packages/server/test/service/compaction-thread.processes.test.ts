// Release test: starts several threads from the built package.
/** The built worker makes the same snapshots as the main thread, which takes over if the worker cannot. */
import { fileURLToPath } from 'node:url'
import type { Worker } from 'node:worker_threads'
import { CoreError, SchemaDoc } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { type Store, StoreError } from '@joinery/sync'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { Replica } from '../../../core/src/document/replica.ts'
import { snapshotAt } from '../../src/compaction/snapshot-at.ts'
import { SnapshotThread } from '../../src/compaction/snapshot-thread.ts'
import { compactionThreadBytesMin } from '../../src/documents/limits.ts'
import { testService } from '../http/harness.ts'

const caller = { tenant: 't', node: 'n' }
const key = { tenant: 't', id: 'd' }
const OF_LIBRARY = 'server/dist/compaction/compaction-worker.js'

afterEach(() => void vi.restoreAllMocks())

async function prepare(file = OF_LIBRARY, length: number = compactionThreadBytesMin) {
  const store = memoryStore()
  const service = testService(store)
  const add = (elems: readonly (string | number)[]) =>
    service.ops(caller, 'd', {
      type: 'orset',
      since: { version: 0 },
      ops: elems.map((elem) => ({ type: 'add', elem })),
    })
  await add(['a'.repeat(length / 2), 'b'.repeat(length / 2)])
  await add(Array.from({ length: 300 }, (_, i) => i))
  const log: Store['log'] = (...asked) => store.log(...asked)
  const first = { head: (await store.head(key))!, stored: undefined, version: 2 }
  const job = { ...first, stored: await snapshotAt(first, log), version: 290 }
  const expected = await snapshotAt(job, log)
  const warn = vi.fn()
  const thread = new SnapshotThread(warn, fileURLToPath(new URL(`../../../../lib/${file}`, import.meta.url)))
  onTestFinished(() => thread.stop())
  return { job, log, expected, warn, thread, onMainThread: vi.spyOn(SchemaDoc.prototype, 'snapshot') }
}

test.each([OF_LIBRARY, 'cli/dist/compaction-worker.js'])('%s builds the same snapshot', async (file) => {
  const { job, log, expected, thread, onMainThread } = await prepare(file)
  expect(await thread.build(job, async () => [])).toBeUndefined()
  expect(await thread.build(job, log)).toEqual(expected)
  expect(onMainThread).not.toHaveBeenCalled()
})

test('overlapping jobs get their own results, although one of them fails', async () => {
  const { job, log, expected, thread, onMainThread } = await prepare()
  const earlier = await thread.build({ ...job, version: 100 }, log)
  const results = await Promise.allSettled([
    thread.build(job, log),
    thread.build(job, () => Promise.reject(new StoreError('STORE_BUSY', 'busy'))),
    thread.build({ ...job, version: 100 }, log),
  ])
  expect(results).toMatchObject([{ value: expected }, { reason: { code: 'STORE_BUSY' } }, { value: earlier }])
  expect(onMainThread).not.toHaveBeenCalled()
})

test('a small document stays on the main thread', async () => {
  const { job, log, thread, onMainThread } = await prepare(OF_LIBRARY, 10)
  await thread.build({ ...job, version: 100 }, log)
  expect(onMainThread).toHaveBeenCalledOnce()
})

test('the log counts toward the size that goes to the thread', async () => {
  const { job, log, expected, thread, onMainThread } = await prepare(OF_LIBRARY, compactionThreadBytesMin - 10_000)
  expect(await thread.build(job, log)).toEqual(expected)
  expect(onMainThread).not.toHaveBeenCalled()
})

test('errors keep their class, and later jobs still use a thread', async () => {
  const { job, log, expected, thread, onMainThread } = await prepare()
  const busy = new StoreError('STORE_BUSY', 'busy')
  await expect(thread.build(job, () => Promise.reject(busy))).rejects.toBe(busy)
  const stored = { ...job.stored!, bytes: job.stored!.bytes.slice(0, -9) }
  await expect(thread.build({ ...job, stored }, log)).rejects.toThrow(CoreError)
  expect(await thread.build(job, log)).toEqual(expected)
  expect(onMainThread).not.toHaveBeenCalled()
})

test('a thread that cannot start causes one warning', async () => {
  const { job, log, expected, thread, warn } = await prepare('missing.js')
  for (let i = 0; i < 2; i += 1) expect(await thread.build(job, log)).toEqual(expected)
  expect(warn).toHaveBeenCalledOnce()
})

test('a job is finished although its thread ends', async () => {
  const { job, log, expected, thread, warn } = await prepare()
  const worker = new Promise<Worker>((resolve) => process.once('worker', resolve))
  const ending: Store['log'] = async (...asked) => {
    await (await worker).terminate()
    return log(...asked)
  }
  expect(await thread.build(job, ending)).toEqual(expected)
  expect(warn).toHaveBeenCalledOnce()
})

test('a large document in memory takes no snapshot of its own', async () => {
  const store = memoryStore()
  const service = testService(store, { historyVersionsMin: 2, compactionMsMin: 0 })
  const [snapshots, compactions] = [vi.spyOn(Replica.prototype, 'snapshot'), vi.spyOn(store, 'compact')]
  for (let version = 0; version < 40; version += 1) {
    const ops = [{ type: 'set', set: `${version}`.padEnd(70_000) }] as const
    await service.ops(caller, 'd', { type: 'lww', since: { version }, ops })
    await expect.poll(() => service.backlog, { interval: 1 }).toEqual({ tasks: 0, compactions: 0 })
  }
  expect(snapshots.mock.calls.length).toBe(compactions.mock.calls.length)
  expect(service.resident.bytes).toBeLessThan(700_000)
})
