/** What keeping the log short costs the event loop. */
import { isSnapshot } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import { Replica } from '../../../core/src/document/replica.ts'
import { rememberedLog } from '../../src/compaction/remembered-log.ts'
import { compactionPageEntriesMax, vectorCatchUpBytesMax } from '../../src/documents/limits.ts'
import { readSnapshotChain } from '../../src/documents/snapshot-attributes.ts'
import { yieldToEventLoop } from '../../src/documents/yield-to-event-loop.ts'
import { caller, historyServer, MINUTE_MS } from '../history/history-server.ts'

const key = { tenant: caller.tenant, id: 'plan' }
const LARGE = 100_000

test('a compaction and its checkpoints read each entry once, in short pages', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 100 } })
  for (let n = 1; n < 200; n += 1) {
    await at.write(n)
    if (n % 40 === 0) at.clock.nowMs += MINUTE_MS
  }
  const reads = vi.spyOn(at.store, 'log')
  await at.write(200)
  const limits = reads.mock.calls.flatMap(([{ tenant }, { limit }]) => (tenant === key.tenant ? [limit] : []))
  expect(Math.max(...limits)).toBe(compactionPageEntriesMax)
  // The history looks up a few single entries as well.
  expect(limits.reduce((sum, limit) => sum + limit)).toBeLessThan(110)
  for (const version of [40, 80, 100]) expect(await at.read(version)).toBe(version)
})

test('a routine compaction takes no step during a commit', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 200 } })
  const put = (id: string) => at.service.put(caller, id, { type: 'lww', value: 0, idempotency: undefined })
  for (let n = 1; n < 400; n += 1) await at.write(n)
  await put(key.id)
  const [reads, commit] = [vi.spyOn(at.store, 'log'), at.store.commit.bind(at.store)]
  let readsDuringCommit: number | undefined
  vi.spyOn(at.store, 'commit').mockImplementationOnce(async (slow) => {
    reads.mockClear()
    for (let turn = 0; turn < 50; turn += 1) await yieldToEventLoop()
    readsDuringCommit = reads.mock.calls.length
    return commit(slow)
  })
  await put('other')
  expect(readsDuringCommit).toBe(0)
  await until(() => at.service.backlog.compactions === 0)
  expect(await at.store.head(key)).toMatchObject({ compactedVersion: 200 })
})

test('waiting for commits does not postpone the next compaction', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 200, compactionMsMin: 0 } })
  const put = (id: string) => at.service.put(caller, id, { type: 'lww', value: 0, idempotency: undefined })
  for (let n = 1; n < 400; n += 1) await at.write(n)
  await put(key.id)
  const commit = at.store.commit.bind(at.store)
  vi.spyOn(at.store, 'commit').mockImplementationOnce(async (slow) => {
    for (let turn = 0; turn < 50; turn += 1) await yieldToEventLoop()
    at.clock.nowMs += MINUTE_MS
    return commit(slow)
  })
  await put('other')
  await until(() => at.service.backlog.compactions === 0)
  for (let n = 0; n < 200; n += 1) await at.write(n)
  expect(await at.store.head(key)).toMatchObject({ compactedVersion: 400 })
})

test('entries after the cut are not remembered, so that an erasure shows', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 100 } })
  for (let n = 0; n < 3; n += 1) await at.write(n)
  const store = { log: vi.fn(at.store.log.bind(at.store)) }
  const log = rememberedLog(store, 2)
  const entries = await log(key, { after: 0, limit: 3 })
  store.log.mockResolvedValue([])
  expect(await log(key, { after: 0, limit: 3 })).toEqual(entries.slice(0, 2))
  expect(await log(key, { after: 2, limit: 1 })).toEqual([])
})

test('the chain of a snapshot is found whatever its owners are called', () => {
  const attributes = JSON.stringify({ arrivals: { a: [[1, 1]] }, chain: { a: [1, 7, 'user:,"chain":{}'] } })
  expect(readSnapshotChain(attributes)).toEqual([{ actor: 'a', counter: 1, check: 7 }])
  expect(readSnapshotChain(JSON.stringify({ a: [[1, 1]] }))).toBeUndefined()
})

test('a document encodes no snapshot between compactions', async () => {
  const store = memoryStore()
  const snapshots = vi.spyOn(Replica.prototype, 'snapshot')
  onTestFinished(() => snapshots.mockRestore())
  for (const _ of ['created', 'loaded']) {
    const at = historyServer({ store, limits: { historyVersionsMin: 1000 } })
    for (let n = 0; n < 20; n += 1) await at.write(`${n}`.padEnd(LARGE))
  }
  expect(snapshots).not.toHaveBeenCalled()
})

test('a client that lacks megabytes of changes gets a snapshot', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 1000 } })
  const catchUp = async () => {
    const incarnation = (await at.store.head(key))!.incarnation
    const from = { by: 'vector', incarnation, entries: [] } as const
    const { document } = await at.service.live.open(caller, { id: key.id, type: 'lww', actor: '', from })
    return (await document.catchUp(from, undefined)).payload
  }
  await at.write('first')
  expect(isSnapshot(await catchUp())).toBe(false)
  for (let n = 0; n * LARGE <= vectorCatchUpBytesMax; n += 1) await at.write(`${n}`.padEnd(LARGE))
  expect(isSnapshot(await catchUp())).toBe(true)
})
