// Integration test: starts servers for many scenarios.
/** Maps and linked data that a client writes, read over HTTP. */
import { defineSchema } from '@joinery/core'
import { features } from '@joinery/core/geojson'
import { parseJsonLd } from '@joinery/core/json-ld'
import { expect, test } from 'vitest'
import { context, fill, point, rename, schema } from '../../../client/test/formats/fixture.ts'
import { startPeople } from '../live/people.ts'

async function start() {
  const at = await startPeople({ policy: ({ principal }) => principal.node !== 'eve' })
  const doc = at.client('ann').open('site', schema)
  await doc.loaded
  doc.change(fill)
  await doc.saved()
  const get = (path: string, headers = {}) => at.call('ann', 'GET', `docs/site/${path}`, undefined, headers)
  return { at, doc, get }
}

test.each([
  ['geojson', 'application/geo+json'],
  ['jsonld', 'application/ld+json'],
])('%s follows edits, and has the versions, conditions and permissions of other reads', async (path, type) => {
  const { at, doc, get } = await start()
  const shown = () => (path === 'geojson' ? doc.root.map.toJSON() : doc.root.data.toJSON()['@graph'])
  const first = await get(path)
  expect([first.json, first.headers.get('content-type')]).toEqual([shown(), type])
  const etag = first.headers.get('etag') ?? ''
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'ann', 'X-API-Key': 'ann', 'If-None-Match': etag }
  expect((await fetch(`${at.url}/v1/docs/site/${path}`, { headers })).status).toBe(304)
  for (const name of ['drain', 'égout', 'sewer']) {
    doc.change(rename(name))
    await doc.saved()
    expect((await get(path, headers)).json).toEqual(shown())
  }
  expect((await get(`${path}?version=1`)).json).toEqual(first.json)
  expect((await get(path, { 'If-Match': etag })).status).toBe(412)
  expect((await get(`${path}?field=title`)).json.code).toBe('POSITION_INVALID')
  expect((await at.call('eve', 'GET', `docs/site/${path}`)).status).toBe(403)
  expect((await at.call('other:backend', 'GET', `docs/site/${path}`)).status).toBe(404)
})

test('filters by box and layer', async () => {
  const { doc, get } = await start()
  doc.change(({ map }) => map.merge([point('oak', 1), point('palm', 179)], { layer: 'trees' }))
  await doc.saved()
  const ids = async (query: string) => (await get(`geojson?${query}`)).json.features.map(({ id }: { id: string }) => id)
  expect(await ids('layer=trees')).toEqual(['oak', 'palm'])
  expect(await ids('bbox=0,-1,2,1')).toEqual(['pipe', 'oak'])
  expect(await ids('bbox=0,-1,2,1&layer=trees')).toEqual(['oak'])
  expect(await ids('bbox=170,-1,-170,1')).toEqual(['palm'])
  for (const box of ['', '1,2,3', '0,,1,1', '0,2,1,1', 'a,0,1,1'])
    expect((await get(`geojson?bbox=${box}`)).status).toBe(400)
})

test('does not guess among several maps', async () => {
  const { at, get } = await start()
  const doc = at.client('backend').open('site', defineSchema({ trees: features() }))
  await doc.loaded
  doc.change(({ trees }) => trees.add(point('oak')))
  await doc.saved()
  expect((await get('geojson')).json.detail).toContain('["map","trees"]')
  expect((await get('geojson?field=trees')).json.features).toEqual([point('oak')])
})

test('serves a record as it was nested', async () => {
  const { doc, get } = await start()
  const file = { '@id': 'urn:oak', 'urn:owner': { '@id': 'urn:ann', 'urn:name': 'Ann' } }
  const parsed = await parseJsonLd(file)
  doc.change(({ data }) => data.set(parsed))
  await doc.saved()
  expect((await get('jsonld?form=nested')).json).toEqual(file)
})

test('compacts with stored contexts, and fetches none', async () => {
  const { at, doc, get } = await start()
  const url = `${at.url}/v1/context`
  const file = { '@context': url, '@id': 'urn:oak', name: 'Oak' }
  const parsed = await parseJsonLd(file, { contexts: { [url]: { '@context': context } } })
  doc.change(({ data }) => data.set({ ...parsed, contexts: {} }))
  await doc.saved()
  expect((await get('jsonld?form=compacted')).json).toEqual({ '@id': 'urn:oak', 'https://example.org/name': 'Oak' })
  expect(at.logged.join()).not.toContain('/v1/context')
  doc.change(({ data }) => data.set(parsed))
  await doc.saved()
  expect((await get('jsonld?form=compacted')).json).toEqual(file)
})
