/** Kept versions and files that outlive a damaged record, in SQLite and with real clients. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { defineSchema, lww } from '@joinery/core'
import { readStore } from '@joinery/storage/archive'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { sqliteStore } from '@joinery/storage/sqlite'
import type { Store } from '@joinery/sync'
import { companionTenant, isCompanionTenant } from '@joinery/sync/internal'
import { expect, onTestFinished, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { documentDeletions } from '../../src/features/files/deletions.ts'
import { readFiles } from '../../src/features/files/saved-files.ts'
import { foldStore } from '../../src/index.ts'
import { acceptLoss } from '../../src/recovery/verify.ts'
import { fileServer } from '../files/file-server.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'
import { caller, everythingIn, historyServer } from './history-server.ts'

const schema = defineSchema({ note: lww<string>() })
const PLAN = { tenant: 'acme', id: 'plan' }
const SLOT = { tenant: companionTenant('acme'), id: '"plan"/0' }
const OF_PLAN = `document = (SELECT document FROM documents WHERE CAST(id AS TEXT) = 'plan')`

/** A store that `fill` has written, and that statements have then damaged. */
async function damaged(fill: (store: Store) => Promise<unknown>, ...statements: string[]): Promise<Store> {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-damage-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const path = join(directory, 'store')
  const before = await sqliteStore({ path })
  await fill(before)
  await before.close()
  const database = new DatabaseSync(path)
  for (const statement of statements) expect(database.prepare(statement).run().changes).toBeGreaterThan(0)
  database.close()
  const store = await sqliteStore({ path })
  onTestFinished(() => store.close())
  return store
}

/** What is restored from a backup that has left out the documents. */
async function keptVersionsOf(from: Store): Promise<Store> {
  const store = memoryStore()
  for await (const item of readStore(from, { content: 'documents' })) {
    if (item.type !== 'document' || !isCompanionTenant(item.document.head.key.tenant)) continue
    await store.importDocument(item.document, { arrival: 'now' })
  }
  return store
}

async function withNamed(store: Store) {
  const at = historyServer({ store })
  await at.write('signed')
  await at.versions.name({ ...caller, subject: 'user:ben', role: 'writer' }, 'plan', { name: 'Signed' })
  await at.write('later')
  return at
}

test.each(['*', 'user:cat'])('an old copy that was shared with %s exposes no later version', async (who) => {
  const [store, medium] = [memoryStore(), memoryMedium()]
  const onDevice = (server: PeopleServer) => {
    const storage = memoryStore({ medium })
    const client = server.client('cat', { storage })
    return { doc: client.open('plan', schema), close: () => client.close().then(() => storage.close()) }
  }
  const first = await startPeople({ store })
  const ann = first.client('ann').open('plan', schema)
  const write = async (text: string) => {
    await ann.loaded
    ann.change(({ note }) => note.set(text))
    await ann.saved()
  }
  await write('harmless')
  await first.call('ann', 'PUT', `docs/plan/access/${who}`, { role: 'reader' })
  const cat = onDevice(first)
  await expect.poll(() => cat.doc.ready.then(() => cat.doc.toJSON().note)).toBe('harmless')
  await cat.close()
  await write('secret')
  const { version } = (await first.call('ann', 'POST', 'docs/plan/versions', { name: 'Final' })).json

  const second = await startPeople({ store: await keptVersionsOf(store) })
  onDevice(second)
  await expect.poll(async () => (await second.call('backend', 'GET', 'docs/plan')).status).toBe(200)
  const read = (who: string) => second.call(who, 'GET', `docs/plan?version=${version + 1e12}`)
  for (const who of ['cat', 'bob']) expect((await read(who)).status).toBe(403)
  await second.call('backend', 'PUT', 'docs/plan/access/user:ann', { role: 'owner' })
  expect((await read('ann')).json.value).toEqual({ note: 'secret' })
})

test('a named version whose head was damaged is listed after the repair, until it is deleted', async () => {
  const store = await damaged(withNamed, `UPDATE documents SET checksum = checksum + 1 WHERE NOT ${OF_PLAN}`)
  expect(await acceptLoss(store, SLOT, Date.now())).toBe(true)
  await foldStore(store, { scope: {}, keepVersions: 0, nowMs: Date.now })
  const at = historyServer({ store })
  const version = 9e14
  await at.sweep()
  expect(await at.list()).toMatchObject([{ name: 'Recovered after damage', version }])
  await at.versions.name(caller, 'plan', { name: 'Signed', version, replace: true })
  expect(await at.list()).toMatchObject([{ name: 'Signed', version }])
  expect(await at.read(version)).toBe('signed')
  await at.versions.remove(caller, 'plan', { version })
  expect(await at.list()).toEqual([])
})

test('a named version whose content was damaged is not shown as empty', async () => {
  const store = await damaged(withNamed, `UPDATE log SET checksum = checksum + 1 WHERE NOT ${OF_PLAN}`)
  expect(await acceptLoss(store, SLOT, Date.now())).toBe(true)
  expect(await historyServer({ store }).list()).toEqual([])
})

test.each([false, true])('a head with a damaged incarnation is rebuilt (compacted: %s)', async (isCompacted) => {
  const fill = async (store: Store) => {
    await withNamed(store)
    if (isCompacted) await foldStore(store, { scope: {}, keepVersions: 0, nowMs: Date.now })
  }
  const store = await damaged(fill, `UPDATE documents SET incarnation = CAST('other' AS BLOB) WHERE ${OF_PLAN}`)
  expect(await acceptLoss(store, PLAN, Date.now())).toBe(true)
  const at = historyServer({ store })
  expect((await at.service.get(caller, 'plan')).value).toBe('later')
  expect(await at.read(1)).toBe('signed')
})

test('an erasure reaches the named versions of a missing document', async () => {
  const store = await keptVersionsOf((await withNamed(memoryStore())).store)
  expect(await everythingIn(store)).toContain('user:ben')
  await historyServer({ store }).service.people?.erase(caller, 'user:ben')
  expect(await everythingIn(store)).not.toContain('user:ben')
  expect(await everythingIn(store)).toContain('Signed')
})

const OF_SLOT = OF_PLAN.replace('plan', SLOT.id)

// The changes are damaged in each case, so that the server cannot repair anything meanwhile.
test.each([
  ['its changes', ['log'], OF_PLAN],
  ['its head', ['log', 'documents'], OF_PLAN],
  ['its version', ['log', 'documents'], OF_SLOT],
])('an erasure continues past a document with damage in %s, and names it', async (_, tables, which) => {
  const statements = tables.map((table) => `UPDATE ${table} SET checksum = checksum + 1 WHERE ${which}`)
  const fill = async (store: Store) => {
    const { service, write } = await withNamed(store)
    await write('empty', caller, 'trip')
    await write('of ben', { ...caller, subject: 'user:ben', role: 'writer' }, 'trip')
    await service.invitations?.create(caller, 'plan', { role: 'reader', uses: 1, expiresIn: 60 })
    await store.setValue('rules/acme', '[{"documents":"*","who":"user:ben","role":"owner"}]')
    await service.drain()
  }
  const { call } = await startPeople({ store: await damaged(fill, ...statements) })
  const { status, json } = await call('backend', 'DELETE', 'people/user:ben')
  expect({ status, ...json }).toMatchObject({ status: 200, erased: { rules: 1, histories: 1 }, damaged: ['plan'] })
  expect(json.remains[0]).toContain('"plan"')
})

test('an erasure continues past a damaged remembered answer', async () => {
  const fill = async (store: Store) => {
    const idempotency = { key: 'first', bodyHash: 'hash' }
    const by = { ...caller, subject: 'user:ben', role: 'writer' }
    const { service, write } = historyServer({ store })
    await write(0)
    await service.put(by, 'plan', { type: 'lww', value: 1, idempotency })
  }
  const { call } = await startPeople({ store: await damaged(fill, 'UPDATE receipts SET checksum = checksum + 1') })
  const { json } = await call('backend', 'DELETE', 'people/user:ben')
  expect(json).toMatchObject({ erased: { histories: 1 } })
  expect(json.remains[0]).toContain('idempotency records')
})

test.each([false, true])('a damaged tombstone keeps files out of a backup (created again: %s)', async (isBack) => {
  const clock = { nowMs: 1_800_000_000_000 }
  const files = memoryFiles(() => clock.nowMs)
  const fill = async (store: Store) => {
    const server = fileServer({ store, files, clock })
    await server.add('plan', Buffer.from('ended'))
    await server.service.remove(caller, 'plan')
    if (isBack) await server.add('plan', Buffer.from('present'))
    await server.service.drain()
  }
  const store = await damaged(fill, 'UPDATE log SET checksum = checksum + 1 WHERE ends IS NOT NULL')
  const deletions = []
  for await (const deletion of documentDeletions(store, {})) deletions.push(deletion)
  const saved: string[] = []
  for await (const { name, bytes } of readFiles(files, { deletions, onDamaged: () => {} })) {
    if (!name.endsWith('/record')) saved.push(Buffer.from(bytes).toString())
  }
  expect(saved).toEqual(isBack ? ['present'] : [])
})
