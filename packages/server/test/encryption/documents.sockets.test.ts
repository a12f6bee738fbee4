/** What the server does and refuses to do with an encrypted document. */
import { Doc, defineMigration, defineSchema, encodeBundle, orMap } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { migrate } from '@joinery/storage/archive'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { verifyStore } from '../../src/recovery/verify.ts'
import { sha256 } from '../../src/sha256.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'
import { startReceiver } from '../webhooks/receiver.ts'
import { createDiary, link, schema } from './encrypted-document.ts'

const DIARY = 'docs/diary'
const plain = { type: 'doc', value: { title: { type: 'lww', value: 'Plain' } } }

async function snapshotOf({ call }: PeopleServer, id = 'diary'): Promise<Uint8Array> {
  return Buffer.from((await call('backend', 'GET', `docs/${id}?bytes=true`)).json.bytes, 'base64')
}

/** Submits a bundle or snapshot as a session does, and returns the refusal. */
async function submit({ sync }: PeopleServer, id: string, payload: Uint8Array) {
  const principal = { tenant: 'acme', node: 'laptop' }
  const { document } = await sync.service.live.open(principal, { id, type: 'doc', actor: '', from: { by: 'nothing' } })
  const { refusal } = await document.submit({ principal, source: {}, type: 'doc', payload, mayRecover: true })
  document.release()
  return refusal
}

test('owners append to the end of the key log', async () => {
  const at = await startPeople()
  const doc = await createDiary(at)
  await at.call('anna', 'PUT', 'docs/plain', plain)
  const large = 'x'.repeat(1_048_000)
  for (const [who, id, body, code] of [
    ['ben', 'diary', link('', 'a'), 'PERMISSION_DENIED'],
    ['anna', 'missing', link('', 'a'), 'NOT_FOUND'],
    ['anna', 'plain', link('', 'a'), 'TYPE_MISMATCH'],
    ['anna', 'diary', link('', '.'), 'BODY_INVALID'],
    ['anna', 'diary', link('', 'a'), undefined],
    ['anna', 'diary', link('', 'b'), 'PRECONDITION_FAILED'],
    ['anna', 'diary', link('z', 'b'), 'PRECONDITION_FAILED'],
    ['anna', 'diary', { ...link('a', 'b'), seen: 0 }, 'PRECONDITION_FAILED'],
    ['anna', 'diary', { ...link('', 'a', 'ignored'), seen: 0 }, undefined],
    ['anna', 'diary', link('a', 'b', `${large}x`), 'LIMIT_EXCEEDED'],
    ['anna', 'diary', link('a', 'b', large), undefined],
  ] as const) {
    expect((await at.call(who, 'POST', `docs/${id}/keys`, body)).json.code).toBe(code)
  }
  await expect.poll(() => Object.values(doc.toJSON()['joinery:keys'])).toEqual(['a', large])
  await at.sync.tenantLimits.set({ tenant: 'acme', settings: { bytes: 1 } })
  expect((await at.call('anna', 'POST', `${DIARY}/keys`, link('b', 'c'))).json.code).toBe('QUOTA_EXCEEDED')
})

test('requests that need the content are refused, after the permission check', async () => {
  const at = await startPeople()
  await createDiary(at)
  for (const [method, path, body] of [
    ['GET', ''],
    ['GET', '?version=1'],
    ['GET', '?recordIds=true'],
    ['GET', '/richtext?path=body'],
    ['GET', '/geojson'],
    ['GET', '/jsonld'],
    ['POST', '/geojson?field=map', { type: 'Point', coordinates: [0, 0] }],
    ['GET', '/events'],
    ['PUT', '', plain],
    ['POST', '/ops', { type: 'doc', ops: [{ path: ['title'], of: 'lww', set: 'Plain' }] }],
    ['POST', '/restore', { version: 1 }],
  ] as const) {
    const { json } = await at.call('anna', method, DIARY + path, body)
    expect(json, method + path).toMatchObject({ status: 409, code: 'DOCUMENT_ENCRYPTED' })
    expect((await at.call('cleo', method, DIARY + path, body)).status).toBe(403)
  }
})

test('a plain document can use the same field names, but HTTP cannot create an encrypted one', async () => {
  const { call } = await startPeople()
  await call('anna', 'PUT', DIARY, plain)
  const value = { 'joinery:salts': { type: 'lww', value: 1 } }
  const ops = [{ path: ['joinery:salts'], of: 'lww', set: 1 }]
  expect((await call('anna', 'PUT', 'docs/other', { type: 'doc', value })).status).toBe(409)
  await call('anna', 'POST', `${DIARY}/ops`, { type: 'doc', ops })
  expect((await call('anna', 'GET', DIARY)).json.value).toEqual({ title: 'Plain', 'joinery:salts': 1 })
})

test('other requests work as usual', async () => {
  const store = memoryStore()
  const at = await startPeople({ store, files: 'memory:', privateWebhooks: true })
  const receiver = await startReceiver()
  await at.call('backend', 'POST', 'webhooks', { url: receiver.url })
  await createDiary(at)
  const file = `${DIARY}/files/${sha256('hex', '{}')}`
  for (const [method, path, body, shown] of [
    ['POST', `${DIARY}/keys`, link('', 'a'), 'storeId'],
    ['GET', `${DIARY}?bytes=true&version=1`, undefined, 'bytes'],
    ['GET', `${DIARY}/history`, undefined, 'sealed'],
    ['GET', `${DIARY}/ops`, undefined, 'keys'],
    ['POST', `${DIARY}/versions`, { name: 'Draft' }, 'Draft'],
    ['GET', `${DIARY}/access`, undefined, 'user:ben'],
    ['POST', `${DIARY}/invitations`, { role: 'reader' }, 'reader'],
    ['PUT', file, {}, 'size'],
    ['GET', file, undefined, '{}'],
    ['GET', 'lists?prefix=di&fields=joinery:revision', undefined, 'diary'],
  ] as const) {
    const { status, json } = await at.call('anna', method, path, body)
    expect(status, path).toBeLessThan(300)
    expect(JSON.stringify(json)).toContain(shown)
  }
  await verifyStore(store, { scope: {}, extracts: false, onFinding: ({ record }) => expect.unreachable(record.id) })
  await expect.poll(() => receiver.accepted.map(({ type }) => type)).toContain('document.updated')
  expect((await at.call('anna', 'DELETE', DIARY)).status).toBe(200)
  expect((await at.call('anna', 'PUT', DIARY, plain)).status).toBe(201)
})

test.each([
  ['diary', ['title'], 'is encrypted'],
  ['diary', ['title', 'joinery:salts'], 'is encrypted'],
  ['diary', ['joinery:keys'], 'only with POST'],
  ['plain', ['joinery:envelopes'], 'is not encrypted'],
])('%s refuses a change to %j', async (id, fields, reason) => {
  const at = await startPeople()
  await createDiary(at)
  await at.call('anna', 'PUT', 'docs/plain', plain)
  const before = await snapshotOf(at, id)
  const doc = Doc.load(before, { actor: newActor('laptop') })
  const change = doc.change(() => {
    for (const name of fields) doc.field(name, orMap()).set('a', 'b')
  }) as Uint8Array
  const code = 'schema_mismatch'
  expect(await submit(at, id, encodeBundle([change]))).toMatchObject({ code, message: expect.stringContaining(reason) })
  if (fields.includes('title')) expect(await submit(at, id, doc.snapshot())).toMatchObject({ code })
  expect(await snapshotOf(at, id)).toEqual(before)
})

test.each([
  ['joinery:envelopes', { accepted: true }],
  ['joinery:keys', { code: 'TYPE_MISMATCH' }],
] as const)('a migration of %s results in %j', async (field, expected) => {
  const at = await startPeople()
  await createDiary(at)
  const to = defineSchema(schema.fields)
  const migration = defineMigration({ name: 'next', from: schema, to }, (root) => root[field].set('a', 'b'))
  const change = Buffer.from(migration.change(await snapshotOf(at))).toString('base64')
  expect((await at.call('anna', 'POST', `${DIARY}/migrations`, { change })).json).toMatchObject(expected)
})

test.each([true, false])('a device brings the key log back after a restore (in the backup: %s)', async (isInBackup) => {
  const [store, backup, medium] = [memoryStore(), memoryStore(), memoryMedium()]
  const at = await startPeople({ store })
  await createDiary(at)
  if (isInBackup) await migrate({ from: store, to: backup, nowMs: Date.now() })
  await at.call('anna', 'POST', `${DIARY}/keys`, link('', 'a'))
  const device = at.client('anna', { storage: memoryStore({ medium }) })
  const doc = device.open('diary', schema)
  await expect.poll(() => Object.values(doc.toJSON()['joinery:keys'])).toEqual(['a'])
  await device.close()
  const restored = await startPeople({ store: backup })
  restored.client('anna', { storage: memoryStore({ medium }) }).open('diary', schema)
  await expect
    .poll(async () => (await restored.call('backend', 'POST', `${DIARY}/keys`, link('a', 'b'))).status)
    .toBe(200)
})
