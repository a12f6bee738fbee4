// Release test: needs GDAL.
/** An editable export goes through GDAL's formats and back, with edits on both sides. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { type Feature, parseGeoJson } from '@joinery/core/geojson'
import { installed } from '@joinery/test-servers'
import { describe, expect, test } from 'vitest'
import { start } from './support.ts'

async function gdal(program: 'ogr2ogr' | 'ogrinfo', ...args: string[]): Promise<string> {
  const path = installed('ogr2ogr').replace(/ogr2ogr$/, program)
  return (await promisify(execFile)(path, args, { env: { ...process.env, PROJ_NETWORK: 'OFF' } })).stdout
}

const square = (x: number, size = 1, ...height: number[]) =>
  [
    [x, 47],
    [x + size, 47],
    [x + size, 47 + size],
    [x, 47 + size],
    [x, 47],
  ].map((position) => [...position, ...height])

const plot = (id: string | number, geometry: object | null, properties: object, more = {}) => ({
  type: 'Feature',
  id,
  ...more,
  properties,
  geometry,
})

/** Values that GDAL converts, or that a Shapefile cannot hold. */
const AWKWARD = {
  name: 'meadow',
  species_latin: 'Quercus',
  species_local: 'Eiche ü 日本',
  'addr:street': ' Main ',
  Name: 'Upper',
  protected: true,
  tags: ['a', 'b'],
  counts: [1, 2],
  details: { cut: [2020, null], note: 'ü'.repeat(300) },
  json: '{"a":1}',
  planted: '2020/01/02',
  seen: '2020-01-02T03:04:05.12+02:00',
  opens: '10:00',
  mixed: 1 / 3,
  empty: '',
  nothing: null,
  parcel: 'BIG',
  ratio: 0.12345678901234568,
  tiny: 1e-20,
  height: 'REAL',
  story: 'Long story. '.repeat(40),
}

const FILE = JSON.stringify({
  type: 'FeatureCollection',
  license: 'CC0',
  features: [
    plot(
      'meadow',
      {
        type: 'Polygon',
        coordinates: [
          square(8.123456789012344, 2),
          square(8.5, 0.25)
            .map(([x, y]) => [x, Number(y) + 0.5])
            .reverse(),
        ],
      },
      AWKWARD,
      { layer: 'plots 日本', title: 'foreign' },
    ),
    plot(
      7,
      { type: 'MultiPolygon', coordinates: [[square(11, 1, 400)]] },
      { name: 'hill', mixed: 'x', protected: false },
    ),
    plot(
      'isles',
      { type: 'MultiPolygon', coordinates: [[square(13)], [square(15)]] },
      { name: 'isles' },
      { layer: 'water' },
    ),
    // GDAL takes this hole for a second part, because it crosses its shell.
    plot('crossed', { type: 'Polygon', coordinates: [square(17), square(17.5, 2).reverse()] }, {}),
    plot('measured', { type: 'Polygon', coordinates: [square(20, 1, 5, 1000)] }, {}),
    plot('nowhere', null, { name: 'nowhere' }),
  ],
})
  .replace('"BIG"', '9007199254740993')
  .replace('"REAL"', '12.0')

async function throughGdal(extension: string, history: string) {
  const server = await start()
  const { save, latest } = await server.device()
  await save(({ map }) => map.set(parseGeoJson(FILE)))
  const table = server.path(`survey.${extension}`)
  await gdal(
    'ogr2ogr',
    '-nln',
    'survey',
    table,
    server.file('out.geojson', (await server.http('GET', 'geojson?editable=true')).text),
  )
  await save(({ map }) => {
    map.update('meadow', { properties: { species_local: 'Stieleiche', surveyed: true } })
    map.translate('isles', [0, 1])
  })
  if (history === 'compacted') await server.compact()
  return {
    server,
    latest,
    sql: (statement: string) => gdal('ogrinfo', table, '-dialect', 'SQLite', '-sql', statement),
    back: async (...options: string[]) => gdal('ogr2ogr', '-f', 'GeoJSON', ...options, '/vsistdout/', table),
  }
}

describe.each([
  ['gpkg', 'kept'],
  ['gpkg', 'compacted'],
  ['shp', 'kept'],
  ['shp', 'compacted'],
])('through a .%s file, if the version is %s', (extension, history) => {
  test('an unedited trip changes nothing', async () => {
    const { server, back } = await throughGdal(extension, history)
    expect(await server.importFile('geojson', await back(), '--replace')).toMatchObject({ code: 0, changes: 0 })
  })

  test('the edits of both sides survive, and nothing else changes', async () => {
    const { server, latest, sql, back } = await throughGdal(extension, history)
    const expected = structuredClone((await latest()).map.toJSON())
    const [meadow, hill, isles] = expected.features as [Feature, Feature, Feature]
    const [latin, geometry] = extension === 'shp' ? ['species_la', 'geometry'] : ['species_latin', 'geom']
    await sql(`UPDATE survey SET ${latin} = 'Quercus robur', protected = 0, height = 12.5 WHERE id = 'meadow'`)
    await sql(`UPDATE survey SET jy_layer = 'land' WHERE id = 'isles'`)
    await sql(
      `INSERT INTO survey (${geometry}, ${latin}, protected) SELECT ${geometry}, 'Taxus', 1 FROM survey WHERE id = 'isles'`,
    )
    const file = JSON.parse((await back()).replace('9007199254740993', '"BIG"'))
    const ring = file.features[1].geometry.coordinates.flat(file.features[1].geometry.type === 'Polygon' ? 1 : 2)
    ring.find(([x, y]: number[]) => x === 12 && y === 48)[0] = 12.5
    const report = await server.importFile('geojson', JSON.stringify(file).replace('"BIG"', '9007199254740993'))

    Object.assign(meadow.properties ?? {}, { species_latin: 'Quercus robur', protected: false, height: 12.5 })
    hill.geometry = JSON.parse(JSON.stringify(hill.geometry).replace('[12,48,400]', '[12.5,48,400]'))
    isles.layer = 'land'
    const coordinates = [[square(13)], [square(15)]]
    expected.features.push({
      type: 'Feature',
      properties: { species_latin: 'Taxus', protected: true },
      geometry: { type: 'MultiPolygon', coordinates },
    })
    const { map } = await latest()
    expect(map.toJSON()).toEqual(expected)
    expect([report.added, report.updated, map.conflicts()]).toEqual([1, 3, []])
    expect(JSON.stringify(report.warnings)).toContain(extension === 'shp' ? 'no column \\"tags\\"' : 'conversion')
  })
})

test('a trip through another projection changes nothing', async () => {
  const { server, back } = await throughGdal('gpkg', 'kept')
  const projected = server.path('projected.gpkg')
  await gdal('ogr2ogr', '-t_srs', 'EPSG:25832', projected, server.file('back.geojson', await back()))
  const text = await gdal('ogr2ogr', '-f', 'GeoJSON', '-t_srs', 'EPSG:4326', '/vsistdout/', projected)
  expect(await server.importFile('geojson', text)).toMatchObject({ code: 0, changes: 0 })
})

test('an export keeps the type of a real column, and its GeoPackage is refused with the cause', async () => {
  const { server } = await throughGdal('gpkg', 'kept')
  const layer = server.file(
    'layer.geojson',
    (await server.http('GET', `geojson?layer=${encodeURIComponent('plots 日本')}`)).text,
  )
  expect(await gdal('ogrinfo', '-so', '-al', layer)).toContain('height: Real')
  const { json } = await server.http('POST', 'geojson', await readFile(server.path('survey.gpkg')))
  expect(json.detail).toContain('is a GeoPackage')
})
