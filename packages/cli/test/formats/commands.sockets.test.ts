/** `joinery import` and `joinery export` with GeoJSON and JSON-LD. */
import { parseGeoJson } from '@joinery/core/geojson'
import { expect, test } from 'vitest'
import { ID, startDevice } from '../../../client/test/encrypted/support.ts'
import { context, extend, fill, point, schema, VOCABULARY } from '../../../client/test/formats/fixture.ts'
import { joineryHere } from '../joinery.ts'
import { start } from './support.ts'

const failure = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) })
const node = (id: string) => ({ '@context': context, '@id': `urn:${id}`, name: id })

test.each([
  ['geojson', 'map', point],
  ['json-ld', 'data', node],
] as const)('%s deletes only with --replace, and writes nothing twice or after an error', async (from, field, make) => {
  const { at, importFile, get } = await start()
  const run = (content: object | string, ...flags: string[]) => importFile(from, content, '--field', field, ...flags)
  expect(await importFile(from, make('oak'))).toMatchObject(failure(2, '--field'))
  expect(await run(make('oak'), '--dry-run')).toMatchObject({ code: 0, added: 1 })
  expect(await run('{\n"a": 1,}')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/input: .*(line|position) \d/),
  })
  expect((await get()).status).toBe(404)
  expect(await run(make('oak'))).toMatchObject({ code: 0, added: 1 })
  expect(await importFile(from, make('elm'))).toMatchObject({ added: 1, deleted: 0 })
  expect(await run(make('oak'))).toMatchObject({ changes: 0 })
  expect(await run(make('elm'), '--replace', '--dry-run')).toMatchObject({ deleted: 1 })
  expect(await run(make('elm'), '--replace')).toMatchObject({ added: 0, updated: 0, deleted: 1 })
  expect((await get()).json.version).toBe(3)
  const doc = at.client('backend').open('site', schema)
  await doc.loaded
  expect(JSON.stringify(doc.toJSON()[field])).toMatch(/^(?!.*oak).*elm/)
  doc.change(({ title }) => title.set('Site'))
  await doc.saved()
  expect(await run(make('oak'), '--field', 'title')).toMatchObject(failure(2, 'holds something other'))
  await at.call('backend', 'DELETE', 'docs/site')
  expect(await run(make('oak'))).toMatchObject(failure(1, 'deleted'))
})

test('layers, --match-by, sequences and long integers', async () => {
  const { importFile, exportAs, stop } = await start()
  const exact = '{"type":"Feature","geometry":null,"properties":{"n":9007199254740993}}'
  await importFile('geojson', exact, '--field', 'map')
  await importFile('geojson', point('oak'), '--layer', 'trees', '--replace')
  const moved = point('oak', 5, { id: 7, layer: 'trees' })
  expect(await importFile('geojson', moved, '--match-by', 'name')).toMatchObject({ added: 0, updated: 1 })
  await stop()
  expect((await exportAs('geojson')).stdout).toContain(':9007199254740993')
  const { stdout } = await exportAs('geojson-seq', '--plain', '--layer', 'trees')
  expect([stdout[0], parseGeoJson(stdout).features]).toEqual(['\x1e', [moved]])
  expect(await exportAs('geojson', '--layer', 'tree')).toMatchObject(failure(2, 'no layer'))
  expect(await exportAs('geojson', '--field', 'mpa')).toMatchObject(failure(2, '["map"]'))
  expect(await exportAs('geojson', '--id', 'other')).toMatchObject(failure(1, 'DATA_NOT_FOUND'))
})

test('a corrected JSON-LD file warns when it is merged, and can replace its subjects', async () => {
  const { importFile, exportAs, stop } = await start()
  const run = (content: object, ...flags: string[]) => importFile('json-ld', content, '--field', 'data', ...flags)
  const book = (name: string) => ({ ...node('book'), author: { name } })
  for (const content of [node('other'), book('Ann')]) await run(content)
  expect(await run(book('Anne'), '--dry-run')).toMatchObject(failure(0, 'author of urn:book'))
  expect(await run({ '@id': 'urn:book', nmae: 1 }, '--no-safe')).toMatchObject(failure(0, 'nmae'))
  expect(await run(book('Anne'), '--replace-subjects')).toMatchObject(failure(0, 'Ann'))
  await stop()
  expect(JSON.parse((await exportAs('json-ld', '--nested')).stdout)['@graph']).toMatchObject([
    { '@id': 'urn:book', author: { name: 'Anne' } },
    { '@id': 'urn:other' },
  ])
})

test('contexts, safe mode, frames and N-Quads', async () => {
  const { at, importFile, exportAs, file, stop } = await start()
  const url = `${at.url}/context?v=1`
  const crate = { '@context': url, '@id': 'oak', owner: { name: 'Ann' } }
  const terms = file('context', { '@context': { name: `${VOCABULARY}name`, owner: `${VOCABULARY}owner` } })
  expect(await importFile('json-ld', crate, '--field', 'data')).toMatchObject(failure(2, '--context URL=FILE'))
  expect((await importFile('json-ld', crate, '--field', 'data', '--context', `${url}=${terms}`)).added).toBe(2)
  expect(await importFile('json-ld', { ...crate, nmae: 1 })).toMatchObject(failure(3, 'nmae'))
  expect(await importFile('json-ld', { ...crate, nmae: 1 }, '--no-safe')).toMatchObject({ changes: 0 })
  await stop()
  expect(JSON.parse((await exportAs('json-ld', '--frame', file('frame', { owner: {} }))).stdout)).toMatchObject(crate)
  expect(await exportAs('n-quads')).toMatchObject(failure(3, 'base'))
  expect((await exportAs('n-quads', '--base', VOCABULARY)).stdout).toContain(`<${VOCABULARY}oak>`)
  expect(await exportAs('json-ld', terms)).toMatchObject(failure(2, 'already exists'))
})

test('an encrypted document takes no plain text, and is exported with a recovery code', async () => {
  const { at, importFile, exportAs, file, stop } = await start(ID)
  const ann = await startDevice(at, 'ann')
  const doc = ann.client.open(ID, schema)
  await doc.ready
  doc.change(fill)
  await doc.saved()
  const { map } = doc.toJSON()
  const flags = ['--decrypt-as', 'user:ann', '--recovery-code-file', file('code', await ann.keys.createRecoveryCode())]
  expect(await importFile('geojson', point('oak'), '--field', 'map')).toMatchObject(failure(2, 'is encrypted'))
  await ann.client.close()
  await stop()
  expect(await exportAs('geojson')).toMatchObject(failure(2, '--decrypt-as'))
  expect(JSON.parse((await exportAs('geojson', ...flags)).stdout)).toEqual(map)
  expect((await exportAs('n-quads', ...flags)).stdout).toContain('"lead"')
})

test.each([
  ['export', 'import'],
  ['backup', 'restore'],
])('both types survive an ordinary %s', async (save, load) => {
  const { at, path, exportAs, stop } = await start()
  const doc = at.client('ann').open('site', schema)
  await doc.loaded
  for (const edit of [fill, extend(7)]) doc.change(edit)
  await doc.saved()
  await stop()
  const copy = ['--store', `sqlite:${path('copy')}`]
  await joineryHere([save, path('archive'), '--store', `sqlite:${path('store')}`])
  await joineryHere([load, path('archive'), ...copy])
  expect(JSON.parse((await exportAs('geojson', '--plain', ...copy)).stdout)).toEqual(doc.toJSON().map)
  expect((await exportAs('n-quads', ...copy)).stdout).toContain('"lead 7"')
})

test.each([
  ['import a --replace', '--replace requires --from geojson|json-ld'],
  ['import a --from json-ld --layer a', '--layer requires --from geojson'],
  ['import a --from geojson --existing skip', '--existing cannot be used'],
  ['import a --from geojson', 'Specify --tenant and --id'],
  ['export --field a', '--field requires --format'],
  ['export --format n-quads --base a', 'absolute IRI'],
])('refuses %s', async (line, message) => {
  expect(await joineryHere(line.split(' '))).toMatchObject(failure(2, message))
})
