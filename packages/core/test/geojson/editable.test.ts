/** The import of an editable export, against a naive three-way merge. */
import { seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import { Doc } from '../../src/document/full-doc.ts'
import {
  type Branch,
  geoJsonExport,
  geoJsonFormat,
  geoJsonImport,
  type ImportReport,
  runImport,
} from '../../src/formats.ts'
import { type Feature, parseGeoJson, stringifyGeoJson } from '../../src/geojson.ts'
import { purge } from '../../src/index.ts'
import { newActor } from '../../src/system.ts'
import { feature, line, point } from './support.ts'

function survey(...features: object[]) {
  const doc = new Doc({ actor: newActor('server'), incarnation: 'survey' })
  const map = doc.field('map', geoJsonFormat.spec)
  doc.change(() => map.set(features))
  return editing(doc, 'first')
}

function editing(doc: Doc, nonce: string) {
  const map = doc.field('map', geoJsonFormat.spec)
  const file = parseGeoJson(stringifyGeoJson(geoJsonExport(doc, { editableAt: { version: 1, nonce } })))
  const exported = doc.snapshot()
  function branch(): Branch {
    const past = Doc.load(exported, { actor: newActor('import') })
    const change = (edit: () => void): Uint8Array | undefined => {
      const bytes = past.change(edit)
      if (bytes) doc.apply(bytes)
      return bytes
    }
    return { doc: past, change }
  }
  /** By default, imports the file without its version, as after compaction. */
  function finish({ isKept = false, replace = false } = {}): ImportReport {
    const run = runImport(geoJsonImport(doc, file, { replace }), doc, isKept ? branch() : undefined)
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

const messages = ({ warnings }: ImportReport): string[] => warnings.map(({ message }) => message)

it.each([true, false])('a second import leaves later edits alone, and brings further ones (kept: %s)', (isKept) => {
  const { doc, map, rows, finish } = survey(feature(point(1, 1), { height: 1, note: 'a', age: 1 }, { id: 1 }))
  Object.assign(rows[0] ?? {}, {
    geometry: point(2, 2),
    properties: { ...rows[0]?.properties, height: 50, note: null },
  })
  finish({ isKept })
  doc.change(() => map.update(1, { geometry: point(3, 3), properties: { height: 51, note: 'b' } }))
  expect(finish({ isKept })).toMatchObject({ changes: 0, warnings: [] })
  Object.assign(rows[0]?.properties ?? {}, { age: 2 })
  expect([finish({ isKept }).updated, finish({ isKept }).changes]).toEqual([1, 0])
  expect([map.get(1), map.conflicts()]).toEqual([
    feature(point(3, 3), { height: 51, note: 'b', age: 2 }, { id: 1 }),
    [],
  ])
})

it('a line that was imported already does not get its new vertices twice', () => {
  const { map, rows, finish } = survey(feature(line('0,0 4,0'), {}, { id: 1 }))
  Object.assign(rows[0] ?? {}, { geometry: line('0,0 1,1 4,0') })
  finish({ isKept: true })
  Object.assign(rows[0] ?? {}, { geometry: line('0,0 1,1 2,1 4,0') })
  expect(messages(finish({ isKept: true }))).toEqual([expect.stringContaining('export again')])
  expect(map.get(1)?.geometry).toEqual(line('0,0 1,1 4,0'))
})

it('a file that has lost all exported rows deletes nothing, since it may be one layer', () => {
  const { map, file, finish } = survey(feature(point(1, 1), {}, { layer: 'trees' }))
  file.features.length = 0
  expect([finish({ replace: true }).warnings, map.size]).toMatchObject([[{ kind: 'not-deleted' }], 1])
})

it('a feature that one side deleted and the other edited stays as the map has it, with a warning', () => {
  const { doc, map, file, rows, finish } = survey(...[1, 2, 3].map((id) => feature(point(id, id), { a: 0 }, { id })))
  doc.change(() => [map.delete(1), purge(map), map.delete(2), map.update(3, { properties: { a: 1 } })])
  for (const row of rows) Object.assign(row.properties, { district: 'north' })
  file.features.pop()
  const kinds = finish({ isKept: true, replace: true }).warnings.map(({ kind }) => kind)
  expect([kinds, [...map].map(({ id }) => id)]).toEqual([['not-imported', 'not-imported', 'not-deleted'], [3]])
})

it('the noise of a national grid is no edit', () => {
  const { rows, finish } = survey(feature(point(8.5123456, 47.3123456)))
  Object.assign(rows[0] ?? {}, { geometry: point(8.51234561, 47.31234555) })
  expect(finish().changes).toBe(0)
})

it('a new column is not taken for a dropped one with a similar name', () => {
  const { map, rows, finish } = survey(...[1, 2].map((id) => feature(null, { height: id }, { id })))
  for (const row of rows) {
    const { height: _, ...others } = row.properties as Record<string, unknown>
    Object.assign(row, { properties: { ...others, height2: row.id === 1 ? 5 : null } })
  }
  finish()
  expect([...map].map(({ properties }) => properties)).toEqual([{ height: 1, height2: 5 }, { height: 2 }])
})

it('two exports of one version merge by vertex', () => {
  const ann = survey(feature(line('0,0 4,0 8,0'), {}, { id: 1 }))
  const ben = editing(ann.doc, 'second')
  Object.assign(ann.rows[0] ?? {}, { geometry: line('0,1 4,0 8,0') })
  Object.assign(ben.rows[0] ?? {}, { geometry: line('0,0 4,0 8,2') })
  for (const { finish } of [ann, ben]) finish({ isKept: true })
  expect(ann.map.get(1)?.geometry).toEqual(line('0,1 4,0 8,2'))
})

it('an old file does not revert what a later export has brought', () => {
  const first = survey(feature(null, { height: 40 }, { id: 1 }))
  Object.assign(first.rows[0]?.properties ?? {}, { height: 41 })
  first.finish({ isKept: true })
  const second = editing(first.doc, 'second')
  Object.assign(second.rows[0]?.properties ?? {}, { height: 42 })
  for (const { finish } of [second, first]) finish({ isKept: true })
  expect(first.map.get(1)?.properties).toEqual({ height: 42 })
})
