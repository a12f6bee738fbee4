/** History by age: checkpoints that outlive the log, and are thinned out. */
import { randomBytes } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { historyLimits } from '../../src/features/history/limits.ts'
import { type Checkpoint, thin } from '../../src/features/history/thinning.ts'
import { openQuotas } from '../../src/features/quotas/open-quotas.ts'
import { foldStore } from '../../src/index.ts'
import { caller, DAY_MS, everythingIn, historyServer, MINUTE_MS } from './history-server.ts'

const person = (name: string) => ({ ...caller, node: name, subject: `user:${name}`, role: 'writer' as const })

test('the end of each session outlives the log, with its authors', async () => {
  const at = historyServer({ limits: { historyVersionsMin: 10, compactionMsMin: 0 } })
  const ends = new Map<number, string>()
  for (const day of ['monday', 'tuesday', 'wednesday']) {
    for (let n = 0; n < 7; n += 1) {
      await at.write(`${day} ${n}`, person(n < 3 ? 'ann' : day))
      at.clock.nowMs += 20_000
    }
    ends.set(await at.write(day, person(day)), day)
    at.clock.nowMs += DAY_MS
  }
  for (let n = 0; n < 20; n += 1) await at.write(n)
  const kept = (await at.list()).filter(({ version }) => version <= 24).reverse()
  expect(kept.map(({ version }) => version)).toEqual([...ends.keys()])
  for (const { version, authors } of kept) {
    expect(await at.read(version)).toBe(ends.get(version))
    expect(authors.map(({ who }) => who)).toEqual(['user:ann', `user:${ends.get(version)}`])
  }
})

test('a checkpoint expires 30 days after the next edit, also in a document that nobody edits any more', async () => {
  const at = historyServer()
  await at.write('untouched for a year')
  at.clock.nowMs += 365 * DAY_MS
  await at.overrun()
  at.clock.nowMs += 29 * DAY_MS
  await at.sweep()
  expect(await at.read(1)).toBe('untouched for a year')
  at.clock.nowMs += 2 * DAY_MS
  await at.sweep()
  expect(await at.list()).toEqual([])
  expect(await everythingIn(at.store)).not.toContain('untouched')
})

test('a checkpoint that is named stays', async () => {
  const at = await withCheckpoint()
  await at.versions.name(caller, 'plan', { name: 'Kept', version: 1 })
  expect((await at.list()).at(-1)).toMatchObject({ version: 1, name: 'Kept', authors: [{ who: 'user:ann' }] })
  at.clock.nowMs += 40 * DAY_MS
  await at.sweep()
  expect(await at.read(1)).toBe('a secret')
})

test('compactions within one minute store one checkpoint', async () => {
  const at = historyServer()
  for (let n = 0; n < 30; n += 1) await at.write(n)
  expect((await at.store.documents('\u0001acme', { limit: 10 })).items).toMatchObject([{ version: 1 }])
})

async function withCheckpoint(options: Parameters<typeof historyServer>[0] = {}) {
  const at = historyServer(options)
  await at.write('a secret', person('ann'))
  at.clock.nowMs += DAY_MS
  await at.overrun()
  return at
}

type Server = Awaited<ReturnType<typeof withCheckpoint>>

test.each<[string, (at: Server) => Promise<unknown> | undefined]>([
  ['a compaction that keeps no version', (at) => at.service.compact({ scope: {}, keepVersions: 0 })],
  ['the same without a server', (at) => foldStore(at.store, { scope: {}, keepVersions: 0, nowMs: Date.now })],
])('%s removes the checkpoints', async (_, remove) => {
  const at = await withCheckpoint()
  expect(await at.read(1)).toBe('a secret')
  await remove(at)
  expect(await everythingIn(at.store)).not.toMatch(/a secret/)
})

test('an erasure keeps the checkpoints, without the name', async () => {
  const at = await withCheckpoint()
  await at.service.access?.set(caller, 'plan', { who: 'user:ben', role: 'owner' })
  await at.service.people?.erase(caller, 'user:ann')
  expect(await at.read(1)).toBe('a secret')
  expect(await everythingIn(at.store)).not.toContain('user:ann')
})

test('there are none if no history is wanted, or if they would take the room of edits', async () => {
  expect(await (await withCheckpoint({ limits: { historyVersionsMin: 0 } })).list()).toEqual([])
  const store = memoryStore()
  const quotas = await openQuotas({ store, random: randomBytes, nowMs: Date.now, onWarning: () => {} })
  onTestFinished(() => quotas.close())
  await quotas.admin.set({ tenant: 'acme', settings: { bytes: 15_000 } })
  const at = historyServer({ store, quotas })
  await at.write(randomBytes(7_500).toString('base64'), caller, 'large')
  await at.overrun()
  expect(await at.list()).toEqual([])
  await quotas.admin.set({ tenant: 'acme', settings: { bytes: 50_000 } })
  await at.overrun()
  expect(await at.list()).toHaveLength(1)
})

/** Adds a checkpoint every few minutes for 35 days, and thins them out each time. */
function thinnedMonth(bytes: number): { readonly ages: readonly number[] } {
  let kept: Checkpoint[] = []
  let nowMs = 0
  for (let version = 1; nowMs < 35 * DAY_MS; version += 1) {
    const atMs = nowMs
    nowMs += 37 * MINUTE_MS
    kept = thin([...kept, { version, atMs, untilMs: nowMs, bytes, authors: [] }], nowMs, historyLimits)
  }
  return { ages: kept.map(({ atMs }) => nowMs - atMs).reverse() }
}

test('older checkpoints are further apart, and every day of a month has one', () => {
  const { ages } = thinnedMonth(1)
  expect(ages.length).toBeLessThan(90)
  expect(ages.at(-1)).toBeGreaterThan(29 * DAY_MS)
  for (const [i, age] of ages.entries()) {
    const gap = age - (ages[i - 1] ?? 0)
    expect(gap).toBeLessThan((age < 2 * DAY_MS ? 0 : DAY_MS) + 100 * MINUTE_MS)
  }
})

test('those of a large document fit their room, and still span weeks', () => {
  const { ages } = thinnedMonth(historyLimits.checkpointBytesMax / 10)
  expect(ages.length).toBeLessThanOrEqual(10)
  expect(ages[0]).toBeLessThan(60 * MINUTE_MS)
  expect(ages.at(-1)).toBeGreaterThan(7 * DAY_MS)
})
