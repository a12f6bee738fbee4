import { readFileSync } from 'node:fs'
import { seededRandom, testActor } from '@joinery/testing'
import { getIssues } from '@placemarkio/check-geojson'
import type { FeatureCollection } from 'geojson'
import { expect, it } from 'vitest'
import { features } from '../../src/geojson.ts'
import { Doc, defineSchema, type JsonValue, orMap, purge, struct } from '../../src/index.ts'
import { feature, group, line, point, polygon, SQUARE, Surveyor, schema, sharing } from './support.ts'

const stored = struct({ geojson1: orMap() })
const golden: { entries: Record<string, JsonValue>; map: FeatureCollection<null>; conflicts: unknown } = JSON.parse(
  readFileSync(new URL('format-1.golden.json', import.meta.url), 'utf8'),
)

function storing(entries: Record<string, JsonValue>): Surveyor {
  const ann = new Surveyor('ann')
  ann.edit(() => {
    for (const [key, value] of Object.entries(entries)) ann.doc.field('map', stored).geojson1.set(key, value)
  })
  return ann
}

it('reads format 1', () => {
  const { map } = storing(golden.entries)
  expect([map.toJSON(), map.conflicts()]).toEqual([golden.map, golden.conflicts])
})

it('reads valid GeoJSON whatever another program has stored', () => {
  const random = seededRandom(3)
  const values = [...Object.values(golden.entries), null, 'x', [], {}, ['{'], ['[[1]]', '>0', 0], [[1], 0], ['null']]
  for (let i = 0; i < 300; i += 1) {
    const damage = random.some(Object.keys(golden.entries), 1, 5).map((key) => [key, random.shuffle(values)[0]])
    const { map } = storing({ ...golden.entries, ...Object.fromEntries(damage) })
    expect(getIssues(JSON.stringify(map))).toEqual([])
    expect(() => [map.conflicts(), map.problems(), map.within([0, 0, 1, 1])]).not.toThrow()
  }
  expect(storing({ abc: 1 }).map.problems()).toEqual([{ key: 'abc', kind: 'unreadable' }])
})

it.each([
  [[-1, -1, 1, 1], ['origin']],
  [
    [170, -20, -170, 20],
    ['cut', 'west', 'uncut'],
  ],
  [[184, -20, 190, 5], ['west']],
  [[-10, -20, 0, 10, -10, 9], []],
  [
    [-180, -90, 180, 90],
    ['origin', 'cut', 'west', 'uncut'],
  ],
])('finds the features within %j', (bbox, ids) => {
  const [ann] = sharing(null)
  const cut = group(line('178,-17 180,-16'), line('-180,-16 -179,-17'))
  const places = { origin: point(1, 1), cut, west: point(-175, 0), uncut: line('160,10 -160,10') }
  for (const [id, geometry] of Object.entries(places)) ann.edit((map) => map.add({ id, geometry }))
  expect(ann.map.within(bbox).map(({ id }) => id)).toEqual(ids)
})

it.each([
  [[], polygon('0,0 8,0 8,0 8,8 0,8', '0,0 1,2 2,1')],
  [['self-intersection'], polygon('0,0 2,0 1,1 2,2 0,2 1,1')],
  [['self-intersection'], polygon(SQUARE, '1,1 1,2 2,2', '1,1 1,2 2,2')],
  [['hole-outside'], polygon(SQUARE, '-3,1 -3,2 -2,2')],
  [['degenerate', 'degenerate'], group(line('1,1 1,1'), polygon('0,0 1,1 2,2'))],
  [['out-of-range'], point(37, -122)],
  [['crosses-antimeridian'], line('179,0 -179,0')],
])('reports the problems %j', (kinds, geometry) => {
  expect(
    sharing(geometry)[0]
      .map.problems()
      .map(({ kind }) => kind),
  ).toEqual(kinds)
})

it('returns the same frozen object until a feature changes', () => {
  const [ann] = sharing(point(1, 1))
  const first = ann.map.get('f')
  ann.edit((map) => map.update(map.add(point(2, 2)), { properties: { a: 1 } }))
  expect(ann.map.toJSON().features[0]).toBe(first)
  expect(Object.isFrozen(first?.geometry)).toBe(true)
  ann.edit((map) => map.update(first ?? '', { id: 9, properties: { name: undefined } }))
  expect([ann.map.has('f'), ann.map.get(9)?.properties]).toEqual([false, {}])
})

it('does not guess which feature a repeated id means', () => {
  const [ann] = sharing(point(1, 1))
  ann.edit((map) => map.add({ id: 'f', layer: 'trees' }))
  const [tree = ''] = ann.map.layer('trees').features
  expect(() => ann.edit((map) => map.delete(structuredClone(tree)))).toThrow('several features have the id "f"')
  ann.edit((map) => map.delete(tree))
  expect([...ann.map]).toMatchObject([{ geometry: point(1, 1) }])
})

it('forgets the edits of a failed change', () => {
  const [ann] = sharing(point(1, 1))
  const before = ann.map.toJSON()
  const fail = () => ann.edit((map) => [map.add(point(2, 2)), map.delete('f'), map.update('f', {})])
  expect(fail).toThrow('unknown feature "f"')
  expect(ann.map.toJSON()).toEqual(before)
})

it('sees a snapshot that arrives after the empty map was read', () => {
  const doc = new Doc({ schema, actor: testActor('cem'), incarnation: 'survey' })
  expect(doc.root.map.size).toBe(0)
  doc.apply(sharing(null)[0].doc.snapshot())
  expect(doc.root.map.size).toBe(1)
})

it('reorders features when there is no room left between two ranks', () => {
  const [ann] = sharing(null)
  ann.edit((map) => map.set(['a', 'b', 'c'].map((id) => feature(null, {}, { id }))))
  for (let i = 0; i < 120; i += 1) {
    const [first, second = '', third = ''] = ann.map.keys()
    ann.edit((map) => map.reorder(third, second))
    expect(ann.map.keys()).toEqual([first, third, second])
  }
})

it('purges deleted features and replaced drawings', () => {
  const [ann] = sharing(null)
  ann.draw(line('0,0 12.345,0'))
  ann.draw(point(1, 1))
  ann.edit((map) => map.delete(map.add(point(12.345, 0))))
  ann.edit((map) => purge(map))
  expect(Buffer.from(ann.doc.snapshot()).includes('12.345')).toBe(false)
  expect([ann.geometry, ann.map.deleted(), ann.map.conflicts()]).toEqual([point(1, 1), [], []])
})

it('works as a value of a map', () => {
  const doc = new Doc({ schema: defineSchema({ sites: orMap(features()) }), actor: testActor('ann'), incarnation: 'a' })
  for (const geometry of [point(1, 1), point(2, 2)]) {
    const north = sharing(geometry)[0].map.toJSON()
    doc.change(({ sites }) => sites.set('north', north))
    expect(doc.toJSON()).toEqual({ sites: { north } })
  }
})
