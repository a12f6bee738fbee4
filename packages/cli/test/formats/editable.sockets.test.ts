// Integration test: starts servers for many scenarios.
/** An editable export that is imported again, by the command and over HTTP. */
import { existsSync, readFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import type { Feature } from '@joinery/core/geojson'
import { describe, expect, test } from 'vitest'
import { context, extend, fill, point, rename } from '../../../client/test/formats/fixture.ts'
import { readInput } from '../../src/formats/input.ts'
import { joineryHere } from '../joinery.ts'
import { start } from './support.ts'

type Started = Awaited<ReturnType<typeof start>>
type Format = 'geojson' | 'json-ld'

const doors = {
  command: ({ importFile }: Started, format: Format, text: string, ...options: ('replace' | 'dryRun')[]) =>
    importFile(format, text, ...options.map((each) => (each === 'replace' ? '--replace' : '--dry-run'))),
  async http({ http }: Started, format: Format, text: string, ...options: ('replace' | 'dryRun')[]) {
    const route = `${format.replace('-', '')}?dryRun=${options.includes('dryRun')}`
    return (await http(options.includes('replace') ? 'PUT' : 'POST', route, text)).json
  },
}

const tree = (id: string, x: number, properties: Feature['properties']) => point(id, x, { properties, layer: 'trees' })
const warning = (kind: string, text: string) => ({ kind, message: expect.stringContaining(text) })

async function survey() {
  const server = await start()
  const { save, latest } = await server.device()
  await save(fill)
  await save(({ map }) => map.merge([tree('oak', 1, { species: 'oka', age: 1 }), tree('ash', 2, { species: 'ash' })]))
  // The exported value is neither the first nor the last.
  await save(({ map }) => map.update('oak', { properties: { age: 2 } }))
  const exported = async (route: string) => (await server.http('GET', route)).text
  return { server, save, latest, exported }
}

const withoutLine = (text: string, part: string): string =>
  JSON.stringify({ ...JSON.parse(text), features: JSON.parse(text).features.filter(({ id }: Feature) => id !== part) })

describe.each(Object.entries(doors))('through %s', (_, send) => {
  test.each(['kept', 'compacted'])('edits of both sides survive if the version is %s', async (history) => {
    const { server, save, latest, exported } = await survey()
    const [map, data] = [await exported('geojson?editable=true'), await exported('jsonld?editable=true&form=compacted')]
    await save((root) => {
      root.map.update('oak', { properties: { age: 3, health: 'good' } })
      root.map.delete('ash')
      root.map.add(point('elm'))
      root.data.create({ '@id': 'urn:elm', name: 'elm' })
      extend(7)(root)
    })
    if (history === 'compacted') await server.compact()
    for (const [format, text] of [
      ['geojson', map],
      ['json-ld', data],
    ] as const) {
      expect(await send(server, format, text)).toMatchObject({ changes: 0, base: 3, warnings: [] })
    }
    const file = JSON.parse(map.replace('oka', 'oak'))
    file.features.push(point('yew'))
    const edited = [
      ['geojson', JSON.stringify(file), 1],
      ['json-ld', data.replace('"pipe"', '"drain"'), 0],
    ] as const
    for (const [format, text, added] of edited) {
      const report = { added, updated: 1, deleted: 0, changes: 1, warnings: [] }
      expect(await send(server, format, text, 'dryRun')).toMatchObject({ ...report, dryRun: true })
      expect(await send(server, format, text)).toMatchObject(report)
      expect(await send(server, format, text)).toMatchObject({ changes: 0 })
    }
    const root = await latest()
    expect([...root.map].map(({ id }) => id)).toEqual(['pipe', 'oak', 'elm', 'yew'])
    expect(root.map.get('oak')).toEqual(tree('oak', 1, { species: 'oak', age: 3, health: 'good' }))
    expect(root.map.get('pipe')?.geometry).toMatchObject({ coordinates: { length: 5 } })
    expect(root.map.conflicts()).toEqual([])
    const pipe = root.data.node('urn:pipe')
    expect([pipe.get('name'), pipe.get('notes'), root.data.has('urn:elm')]).toEqual(['drain', 'lead 7', true])
  })

  test('vertices and text merge, and a value that both sides wrote is a conflict', async () => {
    const { server, save, latest, exported } = await survey()
    const [map, data] = [await exported('geojson?editable=true'), await exported('jsonld?editable=true')]
    await save(extend(7))
    await save(rename('sewer'))
    const report = await send(
      server,
      'geojson',
      map.replace('[2,0],[4,0]', '[2,5],[4,0]').replace('"name":"pipe"', '"name":"drain"'),
    )
    expect(report.warnings).toEqual([warning('conflict', '"name" was edited on both sides')])
    await send(server, 'json-ld', data.replace('"lead"', '"old lead"'))
    const root = await latest()
    expect(JSON.stringify(root.map.get('pipe')?.geometry)).toContain('[[0,0],[2,5],[4,0],[6,0],[7,1]]')
    expect([root.map.get('pipe')?.properties?.name, root.map.conflicts()[0]?.value].sort()).toEqual(['drain', 'sewer'])
    expect(root.data.node('urn:pipe').get('notes')).toBe('old lead 7')
  })

  test.each(['named', 'not named'])(
    'after compaction, a value that both sides wrote is reported if the version is %s',
    async (name) => {
      const { server, save, latest, exported } = await survey()
      const map = await exported('geojson?editable=true')
      if (name === 'named') await server.at.call('backend', 'POST', 'docs/site/versions', { name: 'Export' })
      await save(({ map }) => map.update('oak', { properties: { age: 3 } }))
      await server.compact()
      const { warnings } = await send(server, 'geojson', map.replace('"age":2', '"age":20'))
      expect(warnings).toEqual([name === 'named' ? warning('conflict', '"age"') : warning('not-imported', '20')])
      expect((await latest()).map.get('oak')?.properties?.age).toBe(name === 'named' ? 20 : 3)
    },
  )

  test('deletes only what was exported, and only on request', async () => {
    const { server, save, latest, exported } = await survey()
    const [layer, box] = [
      await exported('geojson?editable=true&layer=trees'),
      await exported('geojson?editable=true&bbox=0.5,0,1.5,0'),
    ]
    await save(({ map }) => map.add(tree('elm', 3, {})))
    expect(await send(server, 'geojson', box, 'replace')).toMatchObject({ changes: 0 })
    const file = withoutLine(layer, 'ash')
    expect(await send(server, 'geojson', file)).toMatchObject({
      changes: 0,
      warnings: [warning('not-deleted', '"ash"')],
    })
    expect(await send(server, 'geojson', file, 'replace')).toMatchObject({ deleted: 1, warnings: [] })
    await server.compact()
    expect(await send(server, 'geojson', file, 'replace')).toMatchObject({
      changes: 0,
      warnings: [warning('not-deleted', '"elm"')],
    })
    expect([...(await latest()).map].map(({ id }) => id)).toEqual(['pipe', 'oak', 'elm'])
  })

  test('linked data: nested nodes are added once, and only exported nodes are deleted', async () => {
    const { server, save, latest, exported } = await survey()
    await save(({ data }) => data.create({ '@id': 'urn:oak', name: 'oak' }))
    const file = JSON.parse(await exported('jsonld?editable=true&form=compacted'))
    await save(({ data }) => data.create({ '@id': 'urn:elm', name: 'elm' }))
    await server.compact()
    const pipe = file['@graph'].find((node: { '@id': string }) => node['@id'] === 'urn:pipe')
    const text = JSON.stringify({ ...file, '@context': context, '@graph': [{ ...pipe, owner: { name: 'Ann' } }] })
    expect(await send(server, 'json-ld', text)).toMatchObject({
      added: 1,
      warnings: [warning('not-deleted', 'urn:oak')],
    })
    expect(await send(server, 'json-ld', text, 'replace')).toMatchObject({ added: 0, deleted: 1 })
    const { data } = await latest()
    expect([data.has('urn:oak'), data.has('urn:elm'), JSON.stringify(data).match(/"Ann\b/g)]).toEqual([
      false,
      true,
      ['"Ann'],
    ])
  })

  test('a nested export comes back unchanged', async () => {
    const { server, save, exported } = await survey()
    await send(
      server,
      'json-ld',
      JSON.stringify({ '@context': context, '@id': 'urn:oak', owner: [{ name: 'Ben' }, { name: 'Ann' }] }),
    )
    const text = await exported('jsonld?editable=true&form=nested')
    await save(extend(7))
    for (const step of [() => {}, server.compact]) {
      await step()
      expect(await send(server, 'json-ld', text, 'replace')).toMatchObject({ changes: 0, warnings: [] })
    }
  })

  test('a file without a base says what it overwrites', async () => {
    const { server, save, latest, exported } = await survey()
    const [map, data] = [await exported('geojson'), await exported('jsonld')]
    await save(rename('sewer'))
    for (const [format, text] of [
      ['geojson', map],
      ['json-ld', data],
    ] as const) {
      expect(await send(server, format, text, 'dryRun')).toMatchObject({
        base: null,
        warnings: [warning('overwritten', 'sewer')],
      })
    }
    expect((await latest()).map.get('pipe')?.properties).toEqual({ name: 'sewer' })
    const { warnings } = await send(server, 'geojson', JSON.stringify(tree('oak', 9, { species: 'lime' })))
    expect(warnings).toEqual([
      warning('unrelated', 'nothing else in common'),
      warning('overwritten', '"oka" to "lime"'),
    ])
  })

  test('an export of another document is an ordinary file', async () => {
    const [{ exported }, other] = [await survey(), await start()]
    const { save, latest } = await other.device()
    await save(({ map }) => map.add(point('elm')))
    const report = await send(other, 'geojson', await exported('geojson?editable=true&layer=trees'))
    expect(report).toMatchObject({ added: 2, base: null, warnings: [{ kind: 'other-document' }] })
    expect((await latest()).map.get('ash')).toEqual(tree('ash', 2, { species: 'ash' }))
  })
})

test('a write over HTTP obeys the policy, conditions and limits, and a bad file changes nothing', async () => {
  const asked: unknown[] = []
  const { http, get } = await start('site', {
    policy: async (request) => {
      if (request.action === 'write') asked.push([request.door, request.fields])
      return request.action !== 'write' || request.principal.node !== 'eve'
    },
  })
  const oak = JSON.stringify(point('oak'))
  const post = async (body: string | Uint8Array, headers = {}, route = 'geojson?field=map') =>
    (await http('POST', route, body, headers)).json
  expect(await post(oak, {}, 'geojson')).toMatchObject({ code: 'POSITION_INVALID' })
  expect(await post(oak, {}, 'geojson?field=map&dryRun=true')).toMatchObject({ added: 1 })
  expect(await post(oak, { 'X-Node-ID': 'eve' })).toMatchObject({ status: 403 })
  expect(await post(oak, { 'Content-Type': 'text/plain' })).toMatchObject({ code: 'MEDIA_TYPE' })
  expect(await post(oak.padEnd(3_000_000))).toMatchObject({
    code: 'BODY_TOO_LARGE',
    advice: expect.stringContaining('joinery import'),
    bodyBytesMax: expect.any(Number),
  })
  expect(await post('SQLite format 3\0')).toMatchObject({
    code: 'VALUE_INVALID',
    detail: expect.stringContaining('GeoPackage'),
  })
  expect(await post('{"@context":"https://example.org/c"}', {}, 'jsonld?field=data')).toMatchObject({
    code: 'VALUE_INVALID',
  })
  expect((await get()).status).toBe(404)
  const { headers, json } = await http('POST', 'geojson?field=map', oak, { 'Content-Type': 'application/geo+json' })
  expect([json.version, asked.at(-1)]).toEqual([1, ['http', ['map']]])
  const node = JSON.stringify({ '@context': context, '@id': 'urn:oak', name: 'oak' })
  const condition = { 'If-Match': headers.get('etag'), 'Content-Type': 'application/ld+json' }
  expect(await post(node, condition, 'jsonld?field=data')).toMatchObject({ added: 1, version: 2 })
  expect(await post(node, condition, 'jsonld')).toMatchObject({ status: 412 })
})

test('the extension selects the format, but an archive stays one', async () => {
  const { at, file, path, stop } = await start()
  const target = ['--tenant', 'acme', '--id', 'site']
  const run = (name: string) =>
    joineryHere(['import', name, '--url', at.url, '--field', 'map', ...target], { JOINERY_API_KEY: 'backend' })
  expect((await run(file('oak.GeoJSON', point('oak')))).stdout).toContain('1 added')
  expect((await run(file('oak.geojson', point('oak', 1)))).stderr).toMatch(
    /overwritten: the geometry\n.*merges instead/,
  )
  expect((await run(file('a.gpkg', 'SQLite format 3\0'))).stderr).toContain('is a GeoPackage')
  expect((await run(file('a.zip', 'PK\x03\x04'))).stderr).toContain('compressed with zip')
  await stop()
  const store = ['--store', `sqlite:${path('store')}`, ...target]
  await joineryHere(['export', path('edit.geojson'), ...store])
  expect(JSON.parse(readFileSync(path('edit.geojson'), 'utf8')).features[0].properties.jy_origin).toMatch(
    /^j1\.\w+\.2\./,
  )
  for (const name of ['archive.geojson', 'archive.geojson.gz']) {
    await joineryHere(['export', path('archive'), ...store, ...(name.endsWith('.gz') ? ['--gzip'] : [])])
    renameSync(path('archive'), path(name))
    expect(await joineryHere(['import', path(name), '--store', `sqlite:${path(`${name}.db`)}`])).toMatchObject({
      code: 0,
    })
    expect(existsSync(path(`${name}.db`))).toBe(true)
  }
})

test('an oversized file is refused by its size, and a compressed one while it is unpacked', async () => {
  const { file, path } = await start()
  // The file is sparse, and too large for `readFile`.
  truncateSync(file('large', ''), 2 ** 32)
  await expect(readInput(path('large'))).rejects.toThrow(/it exceeds \d+ bytes/)
  writeFileSync(path('packed'), gzipSync(' '.repeat(1001)))
  await expect(readInput(path('packed'), 1000)).rejects.toThrow('it exceeds 1000 bytes')
  expect(await readInput(path('packed'), 1001)).toHaveLength(1001)
})
