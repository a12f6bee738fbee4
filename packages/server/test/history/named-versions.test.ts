/** Named versions, together with everything else that happens to a document. */
import { createHash, randomBytes } from 'node:crypto'
import { encodeArchive, importArchive, migrate, readStore, restore, type Scope } from '@joinery/storage/archive'
import { openFileStore, parseFilesUrl } from '@joinery/storage/files'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { expectedFiles } from '../../src/features/files/expected-files.ts'
import { openQuotas } from '../../src/features/quotas/open-quotas.ts'
import { documentShown, foldStore } from '../../src/index.ts'
import { caller, DAY_MS, everythingIn, historyServer } from './history-server.ts'

const GONE = { code: 'VERSION_GONE' }
const ann = { ...caller, node: 'laptop', subject: 'user:ann', role: 'writer' as const }

/** Version 1 is named, and has left the log. There are no checkpoints. */
async function withNamed(options: Parameters<typeof historyServer>[0] = {}) {
  const at = historyServer({ ...options, historyLimits: { checkpointKeptMs: 0, ...options.historyLimits } })
  await at.write('the draft')
  await at.versions.name(ann, 'plan', { name: 'Approved' })
  await at.overrun()
  return at
}

test('a named version outlives the log, and is read, restored, renamed and deleted', async () => {
  const at = await withNamed()
  await expect(at.read(2)).rejects.toMatchObject(GONE)
  at.clock.nowMs += 1_000 * DAY_MS
  await at.sweep()
  expect(await at.read(1)).toBe('the draft')
  const ops = [{ type: 'revert', version: 1 }]
  await at.service.ops(caller, 'plan', { type: 'lww', ops, since: { version: 0 }, idempotency: undefined })
  expect((await at.service.get(caller, 'plan')).value).toBe('the draft')
  await at.versions.name(caller, 'plan', { name: 'Printed', version: 1, replace: true })
  expect(await at.list()).toMatchObject([{ version: 1, name: 'Printed', time: '2030-01-01T00:00:00.000Z' }])
  await at.write('later')
  await at.overrun()
  await at.versions.remove(caller, 'plan', { version: 1 })
  expect(await at.list()).toEqual([])
  await expect(at.read(1)).rejects.toMatchObject(GONE)
  expect(await everythingIn(at.store)).not.toMatch(/the draft|Printed|Approved/)
})

test('bad names, unknown versions and one version too many are refused, and change nothing', async () => {
  const at = await withNamed({ historyLimits: { namedVersionsMax: 1 } })
  const before = await everythingIn(at.store)
  const refusals = [
    [{ name: ' ' }, 'BODY_INVALID'],
    [{ name: 'a\nb' }, 'BODY_INVALID'],
    [{ name: 'x'.repeat(1_025) }, 'BODY_INVALID'],
    [{ name: 'x', version: 1.5 }, 'BODY_INVALID'],
    [{ name: 'x', version: 99 }, 'VERSION_UNKNOWN'],
    [{ name: 'x', version: 2 }, 'VERSION_GONE'],
    [{ name: 'x' }, 'LIMIT_EXCEEDED'],
  ] as const
  for (const [request, code] of refusals) {
    await expect(at.versions.name(caller, 'plan', request)).rejects.toMatchObject({ code })
  }
  expect(await everythingIn(at.store)).toBe(before)
})

test('the slot of a deleted version is used again', async () => {
  const at = await withNamed()
  await at.versions.remove(caller, 'plan', { version: 1 })
  const { version } = await at.versions.name(caller, 'plan', { name: 'Next' })
  await at.overrun()
  await at.write('other')
  expect(await at.read(version)).toBe('filler 5')
  expect((await at.store.documents('\u0001acme', { limit: 10, deleted: true })).items).toHaveLength(1)
})

test('they end with their document, and the next one of that name has its own', async () => {
  const at = await withNamed()
  await at.service.remove(caller, 'plan')
  expect(await everythingIn(at.store)).not.toMatch(/the draft|Approved|user:ann/)
  const version = await at.write('anew')
  await at.versions.name(caller, 'plan', { name: 'Second' })
  await at.overrun()
  expect(await at.read(version)).toBe('anew')
  expect(await at.list()).toMatchObject([{ name: 'Second' }])
})

test('after a deletion by a server that knows no versions, they are hidden at once and removed later', async () => {
  const at = await withNamed()
  const earlier = historyServer({ store: at.store, openHistory: undefined as never })
  await earlier.service.remove(caller, 'plan')
  await earlier.write('anew')
  await earlier.overrun()
  expect(await at.list()).toEqual([])
  await expect(at.read(1)).rejects.toMatchObject(GONE)
  await at.sweep()
  expect(await everythingIn(at.store)).not.toMatch(/the draft|Approved/)
})

test('a slot whose content a repair has replaced is not shown', async () => {
  const at = await withNamed()
  const [head] = (await at.store.documents('\u0001acme', { limit: 1 })).items
  const { key, version, incarnation } = head as NonNullable<typeof head>
  const entries = [{ change: new Uint8Array(1), attributes: '{}' }]
  await at.store.commit({ key, expectedVersion: version, kind: 'append', incarnation, entries })
  await expect(at.read(1)).rejects.toMatchObject(GONE)
})

test('an erasure removes who named a version, and keeps the version', async () => {
  const at = await withNamed()
  const found = await at.service.people?.find(caller, 'user:ann', { limit: 10 })
  expect(found?.documents).toMatchObject([{ id: 'plan', wrote: true }])
  await at.service.people?.erase(caller, 'user:ann')
  expect(await everythingIn(at.store)).not.toContain('user:ann')
  expect(await at.list()).toMatchObject([{ name: 'Approved' }])
  await foldStore(at.store, { scope: {}, keepVersions: 0, nowMs: Date.now })
  expect(await at.read(1)).toBe('the draft')
})

function archiveOf(store: Store, content: 'documents' | 'everything', scope: Scope = {}) {
  const header = { content, scope, storeId: 'a', madeAt: '2030-01-01T00:00:00.000Z' }
  return () => encodeArchive(header, readStore(store, { content, scope }), { show: documentShown })
}

const ONE = { tenant: 'acme', id: 'plan' }

test.each<[string, (from: Store, to: Store) => Promise<unknown>]>([
  ['a backup', (from, to) => restore({ open: archiveOf(from, 'everything'), to })],
  ['a migration', (from, to) => migrate({ from, to, nowMs: 0 })],
  [
    'an export of a tenant',
    (from, to) => importArchive({ open: archiveOf(from, 'documents', { tenant: 'acme' }), to, existing: 'refuse' }),
  ],
  [
    'an export of a document',
    (from, to) => importArchive({ open: archiveOf(from, 'documents', ONE), to, existing: 'refuse' }),
  ],
  [
    'an import of a document',
    (from, to) => importArchive({ open: archiveOf(from, 'documents'), to, scope: ONE, existing: 'refuse' }),
  ],
])('%s has them', async (_, copy) => {
  const [from, store] = [await withNamed(), memoryStore()]
  await copy(from.store, store)
  const to = historyServer({ store })
  expect(await to.list()).toEqual(await from.list())
  expect(await to.read(1)).toBe('the draft')
})

test('those of other documents, and of skipped ones, are not copied', async () => {
  const from = await withNamed()
  await from.write('secret', caller, 'plan2')
  await from.versions.name(caller, 'plan2', { name: 'Elsewhere' })
  const store = memoryStore()
  const imported = await importArchive({ open: archiveOf(from.store, 'documents', ONE), to: store, existing: 'refuse' })
  expect(imported).toMatchObject({ imported: 1, totals: { documents: 2 } })
  await historyServer({ store }).write('mine', caller, 'plan2')
  await importArchive({ open: archiveOf(from.store, 'documents'), to: store, existing: 'skip' })
  expect(await everythingIn(store)).not.toMatch(/secret|Elsewhere/)
})

test('they count towards the bytes of a tenant, and not as documents', async () => {
  const store = memoryStore()
  const quotas = await openQuotas({ store, random: randomBytes, nowMs: Date.now, onWarning: () => {} })
  onTestFinished(() => quotas.close())
  await quotas.admin.set({ tenant: 'acme', settings: { bytes: 25_000, documents: 1 } })
  const at = historyServer({ store, quotas })
  await at.write(randomBytes(7_500).toString('base64'))
  await at.versions.name(caller, 'plan', { name: 'One' })
  const { used } = await quotas.admin.show('acme')
  expect(used.documents).toBe(1)
  expect(used.bytes).toBeGreaterThan(15_000)
  await at.write(randomBytes(1_500).toString('base64'))
  await at.versions.name(caller, 'plan', { name: 'Two' })
  await at.write('small')
  await quotas.admin.set({ tenant: 'acme', settings: { bytes: 15_000 } })
  await expect(at.versions.name(caller, 'plan', { name: 'Three' })).rejects.toMatchObject({ code: 'QUOTA_EXCEEDED' })
})

test('they keep the files that they refer to, and verify expects those', async () => {
  const at = historyServer({
    files: { store: await openFileStore(parseFilesUrl('memory:')) },
    historyLimits: { checkpointKeptMs: 0 },
  })
  const files = at.service.files as NonNullable<typeof at.service.files>
  const file = Buffer.from('a picture')
  const hash = createHash('sha256').update(file).digest('hex')
  await at.write(`see abc${hash}`)
  const content = (async function* () {
    yield file
  })()
  await files.upload(caller, 'plan', { hash, size: file.length, from: 0, content })
  await at.versions.name(caller, 'plan', { name: 'With the picture' })
  await at.overrun()
  const passMonths = async (): Promise<void> => {
    for (let month = 0; month < 3; month += 1) {
      await files.collect()
      at.clock.nowMs = Math.max(Date.now(), at.clock.nowMs) + 31 * DAY_MS
    }
  }
  await passMonths()
  expect(await files.open(caller, 'plan', hash)).toMatchObject({ size: file.length })
  expect((await expectedFiles(at.store, {}).next()).value).toMatchObject({ document: 'plan', hash })
  await at.versions.remove(caller, 'plan', { version: 1 })
  expect((await expectedFiles(at.store, {}).next()).done).toBe(true)
  await passMonths()
  await expect(files.open(caller, 'plan', hash)).rejects.toThrow()
})
