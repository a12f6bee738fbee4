/** The rules of `documentBytesMax`, with a low limit. `memory.processes.test.ts` tests the default. */
import { expect, test } from 'vitest'
import { edit, insertion, startTenant } from './sizes.ts'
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
  const { workerd, open, operate, request } = await startTenant()
  await operate('large', insertion(200_000))
  await workerd.restart({ bindings: { ADMIN_KEY, OPTIONS: JSON.stringify({ acme: SMALL }) } })
  expect((await request('GET', 'docs/large')).status).toBe(413)
  expect((await operate('large', insertion(1))).status).toBe(413)
  const doc = open('large')
  await expect.poll(() => doc.status.lastError?.message).toContain('too large')
  expect((await operate('small', insertion(1))).status).toBe(200)
  expect((await request('DELETE', 'docs/large')).status).toBeLessThan(300)
  expect((await request('GET', 'docs/large')).status).toBe(410)
})

test('request bodies and the database have limits too', async () => {
  const { operate, request } = await startTenant({ databaseBytesMax: 500_000 })
  expect((await request('PUT', 'docs/a', { type: 'rga', value: Array(50_000).fill({}) })).status).toBe(413)
  expect((await operate('a', insertion(600_000))).status).toBe(200)
  expect((await operate('a', insertion(1))).status).toBe(503)
  expect((await request('DELETE', 'docs/a')).status).toBeLessThan(300)
})
