/** Every route, tried by every kind of caller under default settings. A route without a row fails the first test. */
import { defineMigration, defineSchema, lww, text } from '@joinery/core'
import { afterAll, expect, test, vi } from 'vitest'
import { routeNames } from '../../src/http/routes/route-of.ts'
import { FILE, HASH, meets, type Need, SECRET, startSite, TENANT } from './callers.ts'

vi.mock('../../src/http/routes/route-of.ts', { spy: true })

const site = await startSite()
afterAll(site.close)

interface Row {
  readonly need: Need
  /** Callers who meet `need` get a response, but only those who meet this see the document in it. */
  readonly showsTo?: Need
  readonly query?: string
  readonly body?: object | ((id: string) => Promise<object>)
  /** The status for callers who are let through, if the request then fails for another reason. */
  readonly status?: number
}

const title = { path: ['title'], of: 'lww', set: 'Changed' }
const suggestion = { path: ['body'], of: 'richtext', type: 'suggest', find: 'About', replace: 'On', by: 'Cy' }
const rule = { documents: 'other', who: 'user:cy', role: 'reader' }
const map = { query: 'field=map', body: { type: 'FeatureCollection', features: [] } }
const linked = { query: 'field=graph', body: { '@id': 'urn:a', 'urn:b': 'c' } }
const [from, to] = [defineSchema({ title: lww<string>() }), defineSchema({ title: text() })]

async function migrationOf(id: string): Promise<object> {
  const { bytes } = await site.must(site.owner, 'GET', `/v1/docs/${id}?bytes=true`)
  const migration = defineMigration({ name: 'texts', from, to }, () => {})
  return { change: migration.change(Uint8Array.fromBase64(bytes)).toBase64() }
}

const DOC = '/v1/docs/:docID'
const CONSOLE = '/console/api'
const ofTenant = `tenant=${TENANT}`
const ofDocument = `${ofTenant}&id=:docID`

/** By route. Text after `#` tells several rows of one route apart. */
const rows: Readonly<Record<string, Row>> = {
  'GET /healthz': { need: 'nothing' },
  'GET /readyz': { need: 'nothing' },
  'GET /openapi.json': { need: 'nothing' },
  // These carry sessions, which authenticate in their first frame: see `every-frame.sockets.test.ts`.
  'POST /v1/sync/frames': { need: 'nothing', body: {}, status: 415 },
  'GET /v1/sync/frames': { need: 'nothing', status: 404 },
  'DELETE /v1/sync/frames': { need: 'nothing', status: 404 },

  'GET /v1/docs': { need: 'tenant', showsTo: 'reader' },
  'GET /v1/ops': { need: 'tenant', showsTo: 'reader' },
  'GET /v1/lists': { need: 'tenant', showsTo: 'reader', query: 'fields=title' },
  'GET /v1/search': { need: 'tenant', showsTo: 'reader', query: `q=${SECRET}&in=title` },

  [`GET ${DOC}`]: { need: 'reader' },
  [`GET ${DOC} # an earlier version`]: { need: 'reader', query: 'version=1' },
  [`PUT ${DOC}`]: { need: 'writer', body: { type: 'doc', value: {} } },
  [`DELETE ${DOC}`]: { need: 'owner' },
  [`GET ${DOC}/ops`]: { need: 'reader' },
  [`POST ${DOC}/ops`]: { need: 'writer', body: { type: 'doc', ops: [title] } },
  [`POST ${DOC}/ops # no operations`]: { need: 'commenter', body: { type: 'doc', ops: [] } },
  [`POST ${DOC}/ops # a suggestion`]: { need: 'commenter', body: { type: 'doc', ops: [suggestion] } },
  [`POST ${DOC}/ops # a suggestion and an edit`]: { need: 'writer', body: { type: 'doc', ops: [suggestion, title] } },
  [`GET ${DOC}/richtext`]: { need: 'reader', query: 'path=body' },
  [`GET ${DOC}/events`]: { need: 'reader' },
  [`POST ${DOC}/restore`]: { need: 'writer', body: { version: 1 } },
  [`POST ${DOC}/migrations`]: { need: 'writer', body: migrationOf },
  [`GET ${DOC}/history`]: { need: 'reader' },
  [`GET ${DOC}/versions`]: { need: 'reader' },
  [`POST ${DOC}/versions`]: { need: 'writer', body: { name: 'Draft' } },
  [`DELETE ${DOC}/versions`]: { need: 'writer', query: 'version=1' },
  [`GET ${DOC}/files/:hash`]: { need: 'reader' },
  [`PUT ${DOC}/files/:hash`]: { need: 'writer', body: FILE },
  [`GET ${DOC}/geojson`]: { need: 'reader', query: 'field=map', status: 422 },
  [`POST ${DOC}/geojson`]: { need: 'writer', ...map },
  [`PUT ${DOC}/geojson`]: { need: 'writer', ...map },
  [`GET ${DOC}/jsonld`]: { need: 'reader', query: 'field=graph', status: 422 },
  [`POST ${DOC}/jsonld`]: { need: 'writer', ...linked },
  [`PUT ${DOC}/jsonld`]: { need: 'writer', ...linked },
  [`POST ${DOC}/keys`]: { need: 'owner', body: { previous: '', hash: 'a'.repeat(43), entry: '' }, status: 409 },

  [`GET ${DOC}/access`]: { need: 'reader' },
  [`POST ${DOC}/access`]: { need: 'tenant', body: { invitation: 'guessed.token' }, status: 403 },
  [`GET ${DOC}/access/:who`]: { need: 'reader' },
  [`PUT ${DOC}/access/:who`]: { need: 'owner', body: { role: 'owner' } },
  [`DELETE ${DOC}/access/:who`]: { need: 'owner' },
  [`GET ${DOC}/invitations`]: { need: 'owner' },
  [`POST ${DOC}/invitations`]: { need: 'owner', body: { role: 'reader' } },
  [`DELETE ${DOC}/invitations`]: { need: 'owner', query: 'id=unknown' },
  'GET /v1/access/explain': { need: 'tenant', query: 'document=:docID&action=read' },
  'GET /v1/access/explain # for another': { need: 'owner', query: 'document=:docID&action=read&who=user:cy' },
  'GET /v1/access/closed': { need: 'administrator' },

  'GET /v1/people/:who': { need: 'administrator' },
  'DELETE /v1/people/:who': { need: 'administrator' },
  'DELETE /v1/people/:who/tokens': { need: 'administrator' },
  'GET /v1/identities/:who': { need: 'tenant' },
  'POST /v1/identities/:who': { need: 'unrestricted', body: { at: 0, entries: [] } },

  'GET /v1/webhooks': { need: 'administrator' },
  'POST /v1/webhooks': { need: 'administrator', body: { url: 'http://127.0.0.1:9/' }, status: 400 },
  'DELETE /v1/webhooks': { need: 'administrator', query: 'id=unknown', status: 404 },
  'POST /v1/webhooks/test': { need: 'administrator', query: 'id=unknown', status: 404 },
  'GET /v1/webhooks/refused': { need: 'administrator', query: 'id=unknown', status: 404 },
  'POST /v1/webhooks/replay': { need: 'administrator', query: 'id=unknown', status: 404 },
  'GET /v1/limits': { need: 'administrator' },
  'PUT /v1/limits': { need: 'operator', body: { documents: null } },
  'GET /v1/schemas': { need: 'tenant' },
  'GET /v1/schemas/openapi.json': { need: 'tenant' },
  'PUT /v1/schemas': { need: 'administrator', body: { schemas: [] } },
  'DELETE /v1/schemas': { need: 'administrator', query: 'prefix=other', status: 404 },

  'GET /console': { need: 'nothing', status: 308 },
  [`GET ${CONSOLE}/viewer`]: { need: 'any tenant' },
  [`GET ${CONSOLE}/events`]: { need: 'any tenant' },
  [`GET ${CONSOLE}/load`]: { need: 'any tenant', query: 'steps=6' },
  [`GET ${CONSOLE}/servers`]: { need: 'any tenant' },
  [`GET ${CONSOLE}/tenants`]: { need: 'any tenant' },
  [`GET ${CONSOLE}/documents`]: { need: 'console', query: ofTenant },
  [`GET ${CONSOLE}/state`]: { need: 'console', query: ofDocument },
  [`GET ${CONSOLE}/document`]: { need: 'console', query: ofDocument },
  [`GET ${CONSOLE}/history`]: { need: 'console', query: ofDocument },
  [`GET ${CONSOLE}/connections`]: { need: 'console', query: ofTenant },
  [`DELETE ${CONSOLE}/connections`]: { need: 'any tenant', query: 'id=unknown' },
  [`GET ${CONSOLE}/keys`]: { need: 'operator', query: ofTenant },
  [`POST ${CONSOLE}/keys`]: { need: 'operator', body: { tenant: TENANT, name: 'New' } },
  [`DELETE ${CONSOLE}/keys`]: { need: 'operator', query: 'id=unknown', status: 404 },
  [`GET ${CONSOLE}/limits`]: { need: 'console', query: ofTenant },
  [`POST ${CONSOLE}/limits`]: { need: 'operator', query: ofTenant, body: { documents: null } },
  [`POST ${CONSOLE}/block`]: { need: 'operator', query: ofTenant, body: { isBlocked: false } },
  [`GET ${CONSOLE}/webhooks`]: { need: 'console', query: ofTenant },
  [`POST ${CONSOLE}/webhooks/replay`]: { need: 'console', query: `${ofTenant}&id=unknown`, status: 404 },

  // These come last, because after a first rule only writers can create documents.
  'GET /v1/access/rules': { need: 'administrator' },
  [`GET ${CONSOLE}/rules`]: { need: 'console', query: ofTenant },
  'DELETE /v1/access/rules': { need: 'administrator', query: 'documents=other&who=user:cy' },
  [`DELETE ${CONSOLE}/rules`]: { need: 'console', query: `${ofTenant}&documents=other&who=user:cy` },
  'PUT /v1/access/rules': { need: 'administrator', body: rule },
  [`POST ${CONSOLE}/rules`]: { need: 'console', query: ofTenant, body: rule },
}

const routeOf = (name: string): string => name.split(' # ')[0]!
const shared = await site.createDocument()
const registered = vi.mocked(routeNames).mock.lastCall![0] as readonly { method: string; path: string }[]

test('every route has a row', () => {
  const routes = registered.filter(({ method }) => method !== 'ALL').map(({ method, path }) => `${method} ${path}`)
  expect(new Set(Object.keys(rows).map(routeOf))).toEqual(new Set(routes))
})

/** Everything that a request could have changed. */
async function stored(): Promise<unknown> {
  const { store } = site
  const tenants = (await store.tenants({ limit: 100 })).items
  const heads = await Promise.all(tenants.map((tenant) => store.documents(tenant, { limit: 1_000, deleted: true })))
  const settings = (await store.values('')).filter(({ name }) => !name.startsWith('own/file'))
  return [heads.flatMap(({ items }) => items.map(({ key, version }) => [key, version])), settings]
}

test.each(Object.entries(rows))('%s lets only the right callers through', async (name, row) => {
  const [method, template] = routeOf(name).split(' ') as [string, string]
  const send = async (caller: (typeof site.callers)[number], id: string) => {
    const path = `${template}?${row.query ?? ''}`.replace(':docID', id).replace(':hash', HASH)
    const body = typeof row.body === 'function' ? await row.body(id) : row.body
    return site.call(caller, method, path.replace(':who', 'user:cy'), body)
  }
  const before = await stored()
  for (const caller of site.callers.filter((each) => !meets(each, row.need))) {
    const { status, text } = await send(caller, shared)
    expect.soft([401, 403], `${caller.name}: ${text}`).toContain(status)
    expect.soft(text.replaceAll(shared, ''), caller.name).not.toContain(SECRET)
  }
  expect(await stored()).toEqual(before)
  for (const caller of site.callers.filter((each) => meets(each, row.need))) {
    const changesDocument = method !== 'GET' && template.startsWith(DOC)
    const { status, text } = await send(caller, changesDocument ? await site.createDocument() : shared)
    expect.soft(status === 201 ? 200 : status, `${caller.name}: ${text}`).toBe(row.status ?? 200)
    if (row.showsTo) expect.soft(text.includes(SECRET), caller.name).toBe(meets(caller, row.showsTo))
  }
})
