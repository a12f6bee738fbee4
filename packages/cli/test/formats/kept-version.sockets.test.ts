// Integration test: starts servers, and runs the commands.
/** An editable export keeps its version while the log is compacted. */
import { randomBytes } from 'node:crypto'
import { controlSocketPath, openKeyRing, serveControl } from '@joinery/server'
import { sqliteStore } from '@joinery/storage/sqlite'
import { pino } from 'pino'
import { expect, onTestFinished, test } from 'vitest'
import { extend, fill, point } from '../../../client/test/formats/fixture.ts'
import { joineryHere } from '../joinery.ts'
import { start } from './support.ts'

const [KEPT, NOT_KEPT] = ['X-Version-Kept-Until', 'X-Version-Not-Kept']

async function survey(options?: Parameters<typeof start>[1]) {
  const server = await start('site', options)
  const { save, latest } = await server.device()
  await save(fill)
  await save(({ map }) => map.add(point('ash')))
  async function track(): Promise<void> {
    for (const x of [7, 8, 9]) await save(extend(x))
    await server.at.sync.service.compact({ scope: {}, keepVersions: 1 })
  }
  const exportedBy = (who: string, more = {}) =>
    server.http('GET', 'geojson?editable=true', undefined, { 'X-API-Key': who, 'X-Node-ID': who, ...more })
  const hasVersion = async (version = 2) => (await server.get(`?version=${version}`)).status === 200
  return { ...server, latest, track, exportedBy, hasVersion }
}

type Survey = Awaited<ReturnType<typeof survey>>

async function serveCommands(
  { at, store, path }: Survey,
  service: Parameters<typeof serveControl>[1]['service'] = at.sync.service,
) {
  const keys = await openKeyRing({ store, random: randomBytes, now: Date.now })
  const options = { keys, store, service, logger: pino({ level: 'silent' }), now: Date.now }
  const socket = await serveControl(controlSocketPath(path('store')) as string, options)
  onTestFinished(() => socket.close())
}

const exporters = {
  http: async ({ exportedBy }: Survey) => (await exportedBy('backend')).text,
  async command(server: Survey) {
    await serveCommands(server)
    const { stdout, stderr } = await server.exportAs('geojson')
    expect(stderr).toBe('')
    return stdout
  },
}

test.each(Object.entries(exporters))('a deletion and a vertex merge after compaction: %s', async (_, exported) => {
  const server = await survey()
  const file = JSON.parse((await exported(server)).replace('[2,0],[4,0]', '[2,5],[4,0]'))
  file.features.pop()
  await server.track()
  expect(await server.importFile('geojson', file, '--replace')).toMatchObject({ updated: 1, deleted: 1, warnings: [] })
  const { map } = await server.latest()
  expect(JSON.stringify(map.get('pipe')?.geometry)).toContain('[[0,0],[2,5],[4,0],[6,0],[7,1],[8,1],[9,1]]')
  expect((await server.get('/versions')).json.versions).toEqual([])
})

test('the command keeps the version in a store without a server', async () => {
  const { stop, exportAs, path } = await survey()
  await stop()
  expect(await exportAs('json-ld')).toMatchObject({ stderr: '' })
  const store = await sqliteStore({ path: path('store') })
  onTestFinished(() => store.close())
  const { device, at, get } = await start('site', { store })
  const { save } = await device()
  for (const x of [7, 8, 9]) await save(extend(x))
  await at.sync.service.compact({ scope: {}, keepVersions: 1 })
  expect([(await get('?version=2')).status, (await get('?version=3')).json.code]).toEqual([200, 'VERSION_GONE'])
})

test('the command exports and warns if the version cannot be kept', async () => {
  const server = await survey()
  await serveCommands(server, { compact: server.at.sync.service.compact })
  expect(await server.exportAs('geojson')).toMatchObject({
    stdout: expect.stringContaining('jy_origin'),
    stderr: expect.stringContaining('Warning: version 2 is not kept'),
  })
})

test('a full tenant keeps nothing', async () => {
  const { stop, exportAs, path } = await survey()
  await stop()
  const set = await joineryHere([
    'limits',
    'set',

    'acme',
    '--bytes',
    '100',
    '--store',
    `sqlite:${path('store')}`,
  ])
  expect(set.stdout + set.stderr).toContain('100')
  expect((await exportAs('geojson')).stderr).toContain('half of its storage')
})

test('only a caller who may import the file keeps a version', async () => {
  const { at, exportedBy, http, track, hasVersion } = await survey({
    policy: (request) =>
      request.action !== 'write' || request.principal.node !== 'eve' || `${request.fields}` === 'data',
  })
  expect((await at.call('backend', 'PUT', 'docs/site/access/user:ray', { role: 'reader' })).status).toBe(200)
  expect((await at.call('backend', 'PUT', 'docs/site/access/user:eve', { role: 'writer' })).status).toBe(200)
  const { version } = (await at.call('backend', 'GET', 'docs/site')).json
  for (const who of ['ray', 'eve']) {
    const { status, headers } = await exportedBy(who)
    expect([status, headers.get(KEPT), headers.get(NOT_KEPT)]).toEqual([200, null, 'that requires write access'])
  }
  expect((await http('GET', 'geojson')).headers.has(KEPT)).toBe(false)
  await track()
  expect(await hasVersion(version)).toBe(false)
  const { headers } = await http('GET', 'jsonld?editable=true', undefined, { 'X-API-Key': 'eve', 'X-Node-ID': 'eve' })
  expect(Date.parse(headers.get(KEPT) ?? '') - Date.now()).toBeGreaterThan(29.9 * 86_400_000)
})

test('erasing an author keeps the version, even after the log has been compacted', async () => {
  const { at, http, exportedBy, track, hasVersion } = await survey()
  const asAnn = { 'X-API-Key': 'ann', 'X-Node-ID': 'ann' }
  const { version } = (await http('POST', 'geojson', JSON.stringify(point('elm')), asAnn)).json
  await exportedBy('backend')
  await track()
  expect(await hasVersion(version)).toBe(true)
  expect((await at.call('backend', 'DELETE', 'people/user:ann')).status).toBe(200)
  expect(await hasVersion(version)).toBe(true)
})
