/** The rules of `documentBytesMax`, with a low limit. `memory.processes.test.ts` tests the default. */
import { expect, test } from 'vitest'
import { adminOf, backUp } from './admin-calls.ts'
import { edit, insertion, PATIENT, startTenant } from './sizes.ts'
import { ADMIN_KEY } from './tenants.ts'

const SMALL = { documentBytesMax: 100_000 }
const namesLimit = expect.stringContaining('documentBytesMax')

test('a full document refuses to grow, and can be overwritten, shrunk and deleted', async () => {
  const { open, operate, request, trouble } = await startTenant(SMALL)
  const doc = open('a')
  await edit(doc, ({ body }) => body.append('a'.repeat(80_000)))
  for (const letter of 'abcde') {
    expect(await edit(doc, ({ values }) => values.set('key', letter.repeat(15_000)))).toBeUndefined()
  }
  const before = await request('GET', 'docs/a')
  for (const length of [10_000, 50_000, 200_000]) {
    const refusal = await edit(doc, ({ body }) => body.append('b'.repeat(length)))
    expect(refusal).toMatchObject({ code: 'payload_too_large', message: namesLimit })
    await doc.refused.discard()
    expect(await operate('a', insertion(length))).toMatchObject({ status: 413, detail: namesLimit })
    expect(await request('GET', 'docs/a')).toEqual(before)
  }
  expect(await edit(doc, ({ body }) => body.clear())).toBeUndefined()
  expect(await edit(doc, ({ body }) => body.append('c'.repeat(75_000)))).toBeUndefined()
  expect((await request('DELETE', 'docs/a')).status).toBeLessThan(300)
  expect((await request('PUT', 'docs/a', { type: 'text', value: 'd'.repeat(110_000) })).status).toBe(413)
  expect((await request('PUT', 'docs/a', { type: 'text', value: 'd'.repeat(90_000) })).status).toBe(201)
  expect(trouble()).toEqual([])
})

test('a stored document that is too large is refused alone, and can be deleted', async () => {
  const tenant = await startTenant()
  const { workerd, open, operate, request } = tenant
  await operate('large', insertion(200_000))
  await workerd.restart({ bindings: { ADMIN_KEY, OPTIONS: JSON.stringify({ acme: SMALL }) } })
  expect((await request('GET', 'docs/large')).status).toBe(413)
  expect((await operate('large', insertion(1))).status).toBe(413)
  const doc = open('large')
  await expect.poll(() => doc.status.lastError?.message).toContain('too large')
  expect((await operate('small', insertion(1))).status).toBe(200)
  await expect(adminOf(tenant)('control', { command: 'compact', keepVersions: 0 })).rejects.toThrow(/1 of 2.*"large"/)
  await request('PUT', 'docs/small/access/user:ben', { role: 'writer' })
  const oversized = ['large']
  expect(await request('GET', 'people/user:ben')).toMatchObject({ oversized, documents: [{ id: 'small' }] })
  const remains = expect.arrayContaining([expect.stringContaining('"large"')])
  expect(await request('DELETE', 'people/user:ben')).toMatchObject({ oversized, remains, erased: { roles: 1 } })
  expect((await request('DELETE', 'docs/large')).status).toBeLessThan(300)
  expect((await request('GET', 'docs/large')).status).toBe(410)
})

test('a recovery that does not fit is logged and reported, and succeeds once there is room', PATIENT, async () => {
  const tenant = await startTenant()
  const limit = (documentBytesMax: number) =>
    tenant.workerd.restart({ bindings: { ADMIN_KEY, OPTIONS: JSON.stringify({ acme: { documentBytesMax } }) } })
  const doc = tenant.open('a')
  await edit(doc, ({ body }) => body.append('a'.repeat(90_000)))
  const goBack = await backUp(tenant, 'a')
  await edit(doc, ({ body }) => body.append('b'.repeat(20_000)))
  await limit(100_000)
  await goBack()
  doc.change(({ body }) => body.append('c'))
  await expect.poll(() => doc.status.lastError?.message).toEqual(namesLimit)
  await expect.poll(tenant.workerd.log).toContain('could not be recovered')
  await limit(120_000)
  expect(await edit(doc, ({ body }) => body.append('c'))).toBeUndefined()
  expect((await tenant.request('GET', 'docs/a')).value.body).toHaveLength(110_002)
})

test('request bodies and the database have limits too', async () => {
  const { operate, request } = await startTenant({ databaseBytesMax: 500_000 })
  expect((await request('PUT', 'docs/a', { type: 'rga', value: Array(450_000).fill({}) })).status).toBe(413)
  expect((await operate('a', insertion(600_000))).status).toBe(200)
  expect(await operate('a', insertion(1))).toMatchObject({ status: 503, title: 'The store is full' })
  for (const path of ['docs/a/access/user:ben', 'people/user:ben']) {
    expect((await request('PUT', 'docs/a/access/user:ben', { role: 'writer' })).status).toBe(200)
    expect((await request('DELETE', path)).status).toBe(200)
  }
  expect((await request('DELETE', 'docs/a')).status).toBeLessThan(300)
})

test('a client reports a full database, and its edit is stored once there is room', async () => {
  const { open, operate, request, workerd } = await startTenant({ databaseBytesMax: 500_000, logLevel: 'warn' })
  await operate('large', insertion(600_000))
  const doc = open('a')
  await doc.ready
  doc.change(({ body }) => body.append('kept'))
  const error = { code: 'CLIENT_QUOTA_EXCEEDED', message: expect.stringContaining('store is full') }
  await expect.poll(() => doc.status.lastError).toMatchObject(error)
  await expect.poll(workerd.log).toContain('STORE_FULL')
  await request('DELETE', 'docs/large')
  await doc.saved()
  expect(doc.status).toMatchObject({ lastError: undefined, refused: 0 })
  expect((await request('GET', 'docs/a')).value.body).toBe('kept')
})
