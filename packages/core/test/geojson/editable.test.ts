/** The import of an editable export, against a naive three-way merge. */
import { seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import { Doc } from '../../src/document/full-doc.ts'
import { geoJsonExport, geoJsonFormat, geoJsonImport, type ImportReport, runImport } from '../../src/formats.ts'
import { type Feature, parseGeoJson, stringifyGeoJson } from '../../src/geojson.ts'
import { newActor } from '../../src/system.ts'
import { feature, point } from './support.ts'

function survey(...features: object[]) {
  const doc = new Doc({ actor: newActor('server'), incarnation: 'survey' })
  const map = doc.field('map', geoJsonFormat.spec)
  doc.change(() => map.set(features))
  const file = parseGeoJson(stringifyGeoJson(geoJsonExport(doc, { editableAt: 1 })))
  /** Imports the file without its version, as after compaction. */
  function finish(): ImportReport {
    const run = runImport(geoJsonImport(doc, file, {}), doc)
    for (let step = run.next(); ; step = run.next()) if (step.done) return step.value
  }
  return { doc, map, file, rows: file.features as (Feature & { properties: object })[], finish }
}

it('without the version, each value goes to the side that changed it, or is reported', () => {
  const random = seededRandom(3)
  const names = ['a', 'b', 'c', 'd']
  const draw = () => [undefined, 1, 2, 'x', [1]][random.below(5)]
  const edit = (values: object) => ({
    ...values,
    ...Object.fromEntries(names.flatMap((name) => (random.below(3) ? [] : [[name, draw()]]))),
  })
  for (let i = 0; i < 300; i += 1) {
    const base: Record<string, unknown> = edit(edit({}))
    // The second feature keeps every column in the file.
    const { doc, map, rows, finish } = survey(feature(null, base, { id: 1 }), feature(null, { a: 0, b: 0, c: 0, d: 0 }))
    const [field, office] = [edit(base), edit(base)] as Record<string, unknown>[] as [typeof base, typeof base]
    doc.change(() => map.update(1, { properties: field as object }))
    Object.assign(rows[0] ?? {}, { properties: JSON.parse(JSON.stringify({ ...rows[0]?.properties, ...office })) })
    const { warnings } = finish()
    const same = (x: unknown, y: unknown) => JSON.stringify(x) === JSON.stringify(y)
    const winner = (name: string) => {
      if (same(office[name], base[name])) return field[name]
      return same(field[name], base[name]) ? office[name] : (field[name] ?? office[name])
    }
    expect(map.get(1)?.properties).toEqual(Object.fromEntries(names.map((name) => [name, winner(name)])))
    const lost = names.filter(
      (name) => office[name] !== undefined && !same(office[name], base[name]) && !same(office[name], winner(name)),
    )
    expect(warnings.map(({ message }) => /: "(.)"/.exec(message)?.[1]).sort()).toEqual(lost)
  }
})

it('a wide feature fits into a Shapefile, and an edit beyond its fingerprints is applied or reported', () => {
  const wide = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`p${i}`, i]))
  const { doc, map, rows, finish } = survey(feature(null, wide, { id: 1 }), feature(null, wide, { id: 2 }))
  expect(`${rows[0]?.properties?.jy_origin}`.length).toBeLessThanOrEqual(254)
  for (const row of rows) Object.assign(row.properties, { p0: 'new', p99: 'new' })
  doc.change(() => map.update(2, { properties: { p1: 'field' } }))
  expect(finish().warnings).toEqual([{ kind: 'not-imported', message: expect.stringContaining('"p99"') }])
  expect([...map].map(({ properties }) => [properties?.p0, properties?.p1, properties?.p99])).toEqual([
    ['new', 1, 'new'],
    ['new', 'field', 99],
  ])
})

it('a copy of a feature is a new one, once, and the original keeps its key', () => {
  const { map, file, rows, finish } = survey(feature(point(1, 1), { name: 'oak' }, { id: 1, layer: 'trees' }))
  const [key] = map.keys()
  file.features.unshift({ ...(rows[0] as Feature), geometry: point(2, 2) })
  expect([finish().added, finish().changes]).toEqual([1, 0])
  expect(map.entries()).toEqual([
    [key, feature(point(1, 1), { name: 'oak' }, { id: 1, layer: 'trees' })],
    [expect.any(String), feature(point(2, 2), { name: 'oak' }, { layer: 'trees' })],
  ])
})

it('refuses a damaged origin', () => {
  const { rows, finish } = survey(feature(null, {}))
  Object.assign(rows[0]?.properties ?? {}, { jy_origin: 'j1.' })
  expect(finish).toThrow('features[0].properties.jy_origin')
})
