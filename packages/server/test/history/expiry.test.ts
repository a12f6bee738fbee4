/** Deleted content and old versions expire on time, whether or not their document is edited. */
import type { Operation } from '@joinery/sync'
import { expect, test, vi } from 'vitest'
import { documentAttributes, writeDocumentAttributes } from '../../src/documents/attributes.ts'
import { caller, DAY_MS, everythingIn, historyServer } from './history-server.ts'

const key = { tenant: caller.tenant, id: 'team' }
const people = { path: ['people'], of: 'ormap' }
const field = (name: string, set: string): Operation => ({ path: ['people', 'cy', name], of: 'lww', set })

async function withDeletedRecord(options: Parameters<typeof historyServer>[0] = {}) {
  const at = historyServer({ limits: { historyVersionsMin: 1000 }, ...options })
  const edit = (ops: Operation[], since = 0) =>
    at.service.ops(caller, 'team', { type: 'doc', ops, since: { version: since }, idempotency: undefined })
  const { version } = await edit([field('pay', 'Salary'), field('name', 'Cy')])
  await edit([{ ...people, type: 'remove', key: 'cy' }], version)
  const head = async () => (await at.store.head(key)) ?? expect.unreachable()
  return {
    ...at,
    edit,
    head,
    created: version,
    isStored: async () => (await everythingIn(at.store)).includes('Salary'),
    async sweepAfter(days: number) {
      at.clock.nowMs += days * DAY_MS
      await at.sweep()
    },
  }
}

test('the sweep removes a deleted record from the store, and then leaves its document alone', async () => {
  const at = await withDeletedRecord()
  await at.sweepAfter(29.9)
  expect([(await at.head()).version, await at.isStored()]).toEqual([3, true])
  await at.sweepAfter(0.2)
  expect(await at.head()).toMatchObject({ version: 4, compactedVersion: 3 })
  await at.sweepAfter(1.1)
  await at.sweepAfter(30)
  expect(await at.isStored()).toBe(false)
  const reads = [vi.spyOn(at.store, 'snapshot'), vi.spyOn(at.store, 'commit')]
  await at.sweepAfter(365)
  for (const read of reads) expect(read).not.toHaveBeenCalled()
  await at.edit([field('name', 'Cy')], 4)
  await at.sweepAfter(31)
  expect(await at.head()).toMatchObject({ version: 5, compactedVersion: 5 })
})

test('the first edit after the expiry purges, and young versions stay in the log', async () => {
  const at = await withDeletedRecord()
  at.clock.nowMs += 31 * DAY_MS
  expect((await at.edit([{ path: ['title'], of: 'lww', set: 'Team' }], 3)).version).toBe(5)
  await at.sweepAfter(2)
  expect(await at.head()).toMatchObject({ version: 5, compactedVersion: 3 })
})

test('a server that keeps all history purges, but does not shorten the log', async () => {
  const at = await withDeletedRecord({ limits: { historyVersionsMin: Number.POSITIVE_INFINITY } })
  await at.sweepAfter(31)
  await at.sweepAfter(31)
  expect(await at.head()).toMatchObject({ version: 4, compactedVersion: 0 })
})

test('a document of an earlier release is purged at once, and keeps its log for another period', async () => {
  const old = await withDeletedRecord()
  const head = await old.head()
  const attributes = writeDocumentAttributes({ ...documentAttributes(head), expiresAtMs: undefined })
  await old.store.commit({ ...head, expectedVersion: head.version, kind: 'append', attributes, entries: [] })
  const at = historyServer({ store: old.store, clock: old.clock, limits: { historyVersionsMin: 1000 } })
  for (const [days, compactedVersion] of [
    [100, 0],
    [29, 0],
    [2, 4],
  ] as const) {
    at.clock.nowMs += days * DAY_MS
    await at.sweep()
    expect(await old.head()).toMatchObject({ version: 4, compactedVersion })
  }
})

test('a request that had not seen a deletion restores a purged node, and is refused for a map value', async () => {
  const at = await withDeletedRecord({ limits: { historyVersionsMin: Number.POSITIVE_INFINITY } })
  const pages = { path: ['pages'], of: 'tree' }
  const { version } = await at.edit([{ ...pages, type: 'create', id: 'a', values: { title: 'A', tag: 'x' } }], 3)
  await at.edit([{ ...pages, type: 'delete', id: 'a' }], version)
  await at.sweepAfter(31)
  await expect(at.edit([field('name', 'Cyd')], at.created)).rejects.toMatchObject({ code: 'OP_INVALID' })
  await at.edit([{ path: ['pages', 'a', 'tag'], of: 'lww', set: 'y' }], version)
  expect((await at.service.get(caller, 'team')).value).toMatchObject({ pages: [{ id: 'a', title: 'A', tag: 'y' }] })
})
