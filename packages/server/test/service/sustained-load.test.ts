/** Memory and logs stay bounded while many documents are written at once. */
import { setImmediate as turn } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import { CompactionQueue } from '../../src/compaction/queue.ts'
import { caller, historyServer } from '../history/history-server.ts'

type Server = ReturnType<typeof historyServer>

const idsOf = (length: number): string[] => Array.from({ length }, (_, i) => `d${i}`)

function writeMany({ service }: Server, id: string, length: number): Promise<unknown> {
  const ops = Array.from({ length }, (_, set) => ({ type: 'set', set }) as const)
  return service.ops(caller, id, { type: 'lww', since: { version: 0 }, ops })
}

test('documents whose logs exceed the cache stay in memory', async () => {
  const at = historyServer({ limits: { residentBytesMax: 200_000 } })
  const ids = idsOf(10)
  for (let n = 0; n < 50; n += 1) {
    for (const id of ids) await at.write(`${n}`.padEnd(1000), caller, id)
    expect(at.service.resident.documents).toBe(ids.length)
    expect(at.service.resident.bytes).toBeLessThanOrEqual(200_000)
  }
  expect((await at.service.get(caller, 'd0', {})).value).toBe('49'.padEnd(1000))
  expect((await at.service.get(caller, 'd0', { version: 1 })).value).toBe('0'.padEnd(1000))
})

test('a long log is read in few pages', async () => {
  const first = historyServer({ limits: { historyVersionsMin: 10_000 } })
  for (let n = 0; n < 5; n += 1) await writeMany(first, 'd', 1000)
  const reads = vi.spyOn(first.store, 'log')
  await first.service.compact({ scope: {}, keepVersions: 0 })
  expect(await first.store.head({ tenant: caller.tenant, id: 'd' })).toMatchObject({ compactedVersion: 5000 })
  expect(reads.mock.calls.length).toBeLessThan(20)
})

test('a backlog of compactions takes fewer turns than running them one at a time', async () => {
  const turnsFor = async (documents: number): Promise<number> => {
    const at = historyServer()
    await Promise.all(idsOf(documents).map((id) => writeMany(at, id, 200)))
    let turns = 0
    for (; at.service.backlog.compactions > 0; turns += 1) await turn()
    return turns
  }
  expect(await turnsFor(64)).toBeLessThan(32 * (await turnsFor(1)))
})

test('a write during a compaction does not cause another', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 100, compactionMsMin: 0 } })
  const compactions = vi.spyOn(at.store, 'compact')
  await writeMany(at, 'd', 200)
  await turn()
  await writeMany(at, 'd', 1)
  await until(() => at.service.backlog.compactions === 0)
  expect(compactions.mock.calls.filter(([{ tenant }]) => tenant === caller.tenant)).toHaveLength(1)
})

test('shutdown skips the compactions that are still queued after the time limit', async () => {
  const at = historyServer()
  const compact = at.store.compact.bind(at.store)
  const done: string[] = []
  vi.spyOn(at.store, 'compact').mockImplementation((key, ...rest) => {
    at.clock.nowMs += 3000
    if (key.tenant === caller.tenant) done.push(key.id)
    return compact(key, ...rest)
  })
  await Promise.all(idsOf(5).map((id) => writeMany(at, id, 200)))
  await at.service.drain()
  expect(done).toEqual(['d0'])
})

test.each([
  { tasks: 'a few small tasks', names: idsOf(8), isSmall: true, expected: 1 },
  { tasks: 'many small tasks', names: idsOf(300), isSmall: true, expected: 16 },
  { tasks: 'many large tasks', names: idsOf(300), isSmall: false, expected: 1 },
  { tasks: 'the tasks of one document', names: idsOf(300).fill('d'), isSmall: true, expected: 1 },
])('$tasks run $expected at a time, even if they fail', async ({ names, isSmall, expected }) => {
  const queue = new CompactionQueue()
  let [running, most] = [0, 0]
  const task = async (allowOverlap: () => void): Promise<void> => {
    running += 1
    most = Math.max(most, running)
    if (isSmall) allowOverlap()
    await turn()
    running -= 1
    throw new Error('failed')
  }
  await Promise.all(names.map((name) => expect(queue.run(name, task)).rejects.toThrow('failed')))
  expect([most, queue.size]).toEqual([expected, 0])
})
