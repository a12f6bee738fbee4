/** What the server keeps about one person: shown to owners and to the person, and erased with a receipt. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createHttpClient } from '@joinery/client/http'
import { defineSchema, lww } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { checkAuditFile, openAuditFile, type SyncServerOptions } from '../../src/index.ts'
import { type PeopleServer, startPeople } from './people.ts'

const schema = defineSchema({ title: lww<string>() })
const BEN = 'people/user:ben'

interface Started extends PeopleServer {
  readonly store: Store
}

/**
 * Ann owns `plan`, `notes` and `other`. Ben writes in the first over a session and in the second over HTTP, and has no
 * role in the third.
 */
async function started(options: SyncServerOptions = {}): Promise<Started> {
  const store = memoryStore()
  const at = await startPeople({ store, ...options })
  const set = async (who: string, method: string, path: string, body: object): Promise<void> =>
    expect((await at.call(who, method, path, body)).status, path).toBeLessThan(300)
  for (const id of ['plan', 'notes', 'other']) {
    await set('ann', 'PUT', `docs/${id}`, { type: 'doc', value: { title: { type: 'lww', value: id } } })
    await set('ann', 'PUT', `docs/${id}/access/user:ann`, { role: 'owner' })
  }
  for (const id of ['plan', 'notes']) await set('ann', 'PUT', `docs/${id}/access/user:ben`, { role: 'writer' })
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'ben', 'X-API-Key': 'ben', 'Content-Type': 'application/json' }
  const answer = await fetch(`${at.url}/v1/docs/notes/ops`, {
    method: 'POST',
    headers: { ...headers, 'Idempotency-Key': 'ben:1' },
    body: JSON.stringify({ type: 'doc', ops: [{ path: ['title'], of: 'lww', set: 'notes of two' }] }),
  })
  expect(answer.status).toBe(200)
  const client = at.client('ben')
  const doc = client.open('plan', schema)
  await doc.ready
  doc.change((root) => root.title.set('written live'))
  await doc.saved()
  await client.close()
  return { ...at, store }
}

/** Everything that the store has, as text. */
async function contentOf(store: Store, tenant = 'acme'): Promise<string> {
  const { items } = await store.documents(tenant, { limit: 100, deleted: true })
  const logs = await Promise.all(items.map(({ key }) => store.log(key, { after: 0, limit: 1_000 })))
  const snapshots = await Promise.all(items.map(({ key }) => store.snapshot(key)))
  const receipts = await store.receipts(tenant, { limit: 100 })
  const texts = [...items, ...logs.flat(), ...snapshots].map((each) => each?.attributes)
  return JSON.stringify([texts, receipts.items, await store.values('')])
}

test('owners of the tenant and the person see roles, rules, and where the person wrote', async () => {
  const { call } = await started()
  await call('backend', 'PUT', 'access/rules', { documents: 'drafts/*', who: 'user:ben', role: 'reader' })
  const { status, json } = await call('backend', 'GET', BEN)
  const written = { role: 'writer', invitations: 0, wrote: true, type: 'doc' }
  expect(status).toBe(200)
  expect(json).toMatchObject({
    who: 'user:ben',
    rules: [{ documents: 'drafts/*', who: 'user:ben', role: 'reader' }],
    keys: [],
    documents: [
      { id: 'notes', ...written },
      { id: 'plan', ...written },
    ],
  })
  for (const { firstChange, lastChange } of json.documents) {
    expect(Date.parse(firstChange)).toBeLessThanOrEqual(Date.parse(lastChange))
  }
  expect((await call('ben', 'GET', BEN)).json).toEqual(json)
  expect((await call('ann', 'GET', BEN)).status).toBe(403)
  expect((await call('backend', 'GET', 'people/group:design')).json.code).toBe('ID_INVALID')
})

test('documents that the person may no longer read stay hidden from them, and pages show all others', async () => {
  const { call } = await started()
  await call('ann', 'DELETE', 'docs/plan/access/user:ben')
  const idsOf = ({ documents }: { readonly documents: readonly { readonly id: string }[] }): string[] =>
    documents.map(({ id }) => id)
  expect(idsOf((await call('ben', 'GET', BEN)).json)).toEqual(['notes'])
  const found: string[] = []
  let cursor = ''
  do {
    const { json } = await call('backend', 'GET', `${BEN}?limit=1${cursor && `&cursor=${encodeURIComponent(cursor)}`}`)
    found.push(...idsOf(json))
    cursor = json.cursor ?? ''
  } while (cursor !== '')
  expect(found).toEqual(['notes', 'plan'])
  expect((await call('backend', 'GET', `${BEN}?cursor=x`)).json.code).toBe('BODY_INVALID')
})

test('an erasure removes the name, keeps the text, and can be repeated', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'audit.jsonl')
  const audit = await openAuditFile({ path, nowMs: Date.now })
  onTestFinished(() => audit.close())
  const { call, store } = await started({ audit })
  await call('other:ann', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  await call('other:ann', 'PUT', 'docs/plan/access/user:ben', { role: 'writer' })
  await call('backend', 'PUT', 'access/rules', { documents: 'drafts/*', who: 'user:ben', role: 'reader' })
  expect(await contentOf(store)).toContain('user:ben')

  expect((await call('ben', 'DELETE', BEN)).status).toBe(403)
  const { status, json } = await call('backend', 'DELETE', BEN)
  expect([status, json.who]).toEqual([200, 'user:ben'])
  expect(json.erased).toEqual({ roles: 2, invitations: 0, rules: 1, keys: 0, histories: 2, answers: 1 })
  expect(json.audit).toBe((await checkAuditFile(path)).last)
  expect(await contentOf(store)).not.toContain('user:ben')
  expect(await contentOf(store, 'other')).toContain('user:ben')

  expect((await call('ben', 'GET', 'docs/plan')).status).toBe(403)
  expect((await call('ann', 'GET', 'docs/plan')).json.value).toEqual({ title: 'written live' })
  expect((await call('backend', 'GET', BEN)).json).toEqual({ who: 'user:ben', rules: [], keys: [], documents: [] })
  const again = await call('backend', 'DELETE', BEN)
  expect(Object.values(again.json.erased)).toEqual([0, 0, 0, 0, 0, 0])
})

test('an erasure keeps every version of the history, and the names of the others', async () => {
  const { call } = await started()
  await call('ann', 'POST', 'docs/plan/ops', { type: 'doc', ops: [{ path: ['title'], of: 'lww', set: 'later' }] })
  const history = async () => JSON.stringify((await call('ann', 'GET', 'docs/plan/history')).json.entries)
  const feed = async () => (await call('backend', 'GET', 'ops?since=0')).json.ops as object[]
  const [before, ops] = [await history(), await feed()]
  expect(before).toMatch(/user:ann.*user:ben/)
  await call('backend', 'DELETE', BEN)
  expect(await history()).toBe(before.replaceAll('user:ben', 'erased'))
  expect(JSON.stringify((await feed()).slice(0, ops.length))).toBe(JSON.stringify(ops).replaceAll('user:ben', 'erased'))
  expect((await call('ann', 'GET', 'docs/plan?version=1')).status).toBe(200)
})

test('a name that only a snapshot has is erased, and nobody can write as the devices of that person', async () => {
  const store = memoryStore()
  const at = await startPeople({ store })
  await at.call('ann', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  await at.call('ann', 'PUT', 'docs/plan/access/*', { role: 'writer' })
  const doc = at.client('ben').open('plan', schema)
  await doc.loaded
  doc.change((root) => root.title.set('first'))
  await doc.saved()
  await at.sync.service.compact({ scope: { tenant: 'acme' }, keepVersions: 0 })
  expect((await at.call('backend', 'GET', BEN)).json.documents).toEqual([
    { id: 'plan', type: 'doc', role: 'none', invitations: 0, wrote: true },
  ])
  expect((await at.call('backend', 'DELETE', BEN)).json.erased).toMatchObject({ roles: 0, histories: 1 })
  expect(await contentOf(store)).not.toContain('user:ben')

  doc.change((root) => root.title.set('second'))
  await expect(doc.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  expect((await at.call('ann', 'GET', 'docs/plan')).json.value).toEqual({ title: 'first' })
})

test('nothing is erased while a document would lose its last owner', async () => {
  const { call } = await started()
  const refused = await call('backend', 'DELETE', 'people/user:ann')
  expect(refused).toMatchObject({
    status: 409,
    json: { code: 'PRECONDITION_FAILED', documents: ['notes', 'other', 'plan'] },
  })
  expect((await call('ann', 'GET', 'docs/plan')).status).toBe(200)
  for (const id of ['plan', 'notes', 'other'])
    await call('ann', 'PUT', `docs/${id}/access/user:cleo`, { role: 'owner' })
  await call('ann', 'POST', 'docs/other/invitations', { role: 'reader' })
  const { json } = await call('backend', 'DELETE', 'people/user:ann')
  expect(json.erased).toMatchObject({ roles: 3, invitations: 1, histories: 3 })
  expect((await call('cleo', 'GET', 'docs/other/invitations')).json.invitations).toEqual([])
  expect((await call('cleo', 'GET', 'docs/other/access')).json.grants).toEqual([{ who: 'user:cleo', role: 'owner' }])
})

test.each(['once', 'backend:1'])('a grant with the key %s is erased, and a retry does not repeat it', async (key) => {
  const { call, store } = await started()
  const grant = () =>
    call('backend', 'PUT', 'docs/other/access/user:ben', { role: 'reader' }, { 'Idempotency-Key': key })
  const { json } = await grant()
  await call('backend', 'DELETE', BEN)
  expect(await grant()).toMatchObject({ status: 200, json })
  expect(await contentOf(store)).not.toContain('user:ben')
})

test('a write whose response named the person is repeated with its original version and value', async () => {
  const { call, store } = await started()
  const body = { type: 'doc', ops: [{ path: ['votes'], of: 'pncounter', type: 'increment', by: 1 }] }
  const vote = () => call('backend', 'POST', 'docs/notes/ops', body, { 'Idempotency-Key': 'backend:1' })
  const { json } = await vote()
  expect(JSON.stringify(json)).toContain('user:ben')
  await call('ann', 'POST', 'docs/notes/ops', body)
  await call('backend', 'DELETE', BEN)
  expect(await vote()).toMatchObject({ status: 200, json: { version: json.version, snapshot: { votes: 1 } } })
  expect(await contentOf(store)).not.toContain('user:ben')
})

test('a deleted document leaves the stored responses, and their client goes on', async () => {
  const { call, store, url } = await started()
  await call('ben', 'PUT', 'docs/tags', { type: 'orset', value: ['diagnosis'] })
  let losesResponses = true
  const client = await createHttpClient({
    url,
    tenant: 'acme',
    nodeId: 'script',
    apiKey: 'backend',
    autoSend: false,
    async fetch(to, init) {
      const isLost = losesResponses
      const response = await fetch(to, init as RequestInit)
      if (isLost) throw new Error('connection reset')
      return response
    },
  })
  onTestFinished(() => client.close())
  await client.pushOps('tags', 'orset', [{ type: 'add', elem: 'new' }])
  await client.flush()
  const receipts = async () => JSON.stringify(await store.receipts('acme', { limit: 100 }))
  expect(await receipts()).toContain('diagnosis')
  await call('backend', 'DELETE', 'docs/tags')
  await call('backend', 'DELETE', BEN)
  expect(await receipts()).not.toContain('diagnosis')

  losesResponses = false
  await client.put('next', 'lww', 1)
  await client.flush()
  expect(client.refused.list().map(({ problem }) => problem.code)).toEqual(['IDEMPOTENCY_STALE'])
  expect((await call('backend', 'GET', 'docs/tags')).status).toBe(410)
  expect((await call('backend', 'GET', 'docs/next')).json.value).toBe(1)
})
