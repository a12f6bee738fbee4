/** The queue of lines that wait for the audit log. */
import { randomBytes } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { AuditEntry } from '../../src/audit/audit.ts'
import { AuditBacklog } from '../../src/audit/audit-backlog.ts'
import { openKeyRing } from '../../src/keys.ts'

async function withFullDisk({ hasQueue = true } = {}) {
  const disk = { isFull: false, lines: [] as AuditEntry[] }
  const record = async (entry: AuditEntry): Promise<undefined> => {
    if (disk.isFull) throw new Error('no space')
    disk.lines.push(entry)
  }
  const error = vi.fn()
  const backlog = new AuditBacklog({ record }, { logger: { error }, nowMs: () => 0, linesMax: 2 })
  onTestFinished(() => backlog.close())
  const audit = hasQueue ? backlog : { record }
  const keys = await openKeyRing({ store: memoryStore(), audit, random: randomBytes, now: Date.now })
  const create = async (name: string): Promise<string> => (await keys.create({ tenant: 'acme', name })).id
  const ids = [await create('a'), await create('b'), await create('c')] as const
  Object.assign(disk, { isFull: true, lines: [] })
  return { disk, error, backlog, keys, create, ids }
}

test('waiting lines come before later ones, and those beyond the limit are counted', async () => {
  const { disk, error, backlog, keys, create, ids } = await withFullDisk()
  for (const id of ids) await keys.revoke(id)
  expect(ids.map((id) => keys.admits(id))).toEqual([false, false, false])
  expect(error.mock.calls.map(([{ audit }]) => audit.key.name)).toEqual(['a', 'b', 'c'])
  await expect(create('refused')).rejects.toThrow('audit log')
  expect(backlog.failure).toBeDefined()
  disk.isFull = false
  await create('d')
  expect(disk.lines).toMatchObject([
    { event: 'key revoked', key: { name: 'a' }, occurredAt: '1970-01-01T00:00:00.000Z' },
    { event: 'key revoked', key: { name: 'b' } },
    { event: 'lines lost', count: 1 },
    { event: 'key created', key: { name: 'd' } },
  ])
  expect(backlog.failure).toBeUndefined()
})

test('a server that stops says how many lines are missing', async () => {
  const { error, backlog, keys, ids } = await withFullDisk()
  await keys.revoke(ids[0])
  backlog.close()
  expect(error).toHaveBeenLastCalledWith({ count: 1 }, expect.stringContaining('entries missing'))
})

test('without a queue, a revocation takes effect and reports its missing line', async () => {
  const { keys, ids } = await withFullDisk({ hasQueue: false })
  await expect(keys.revoke(ids[0])).rejects.toThrow('audit log')
  expect(keys.admits(ids[0])).toBe(false)
})
