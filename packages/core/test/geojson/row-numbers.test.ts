/** Two files that both number their features from 1. */
import { expect, test } from 'vitest'
import type { FeatureCollection, Properties } from '../../src/geojson.ts'
import { point, Surveyor } from './support.ts'

const file = (y: number, properties: (i: number) => Properties, idOf = (i: number): number | string => i + 1) =>
  ({
    type: 'FeatureCollection',
    features: [0, 1, 2].map((i) => ({
      type: 'Feature',
      id: idOf(i),
      geometry: point(i, y),
      properties: properties(i),
    })),
  }) as FeatureCollection

const north = (i: number) => ({ kind: 'tree', fid: i + 1, name: `north ${i}` })
const south = (i: number) => ({ kind: 'tree', fid: i + 1, name: `south ${i}` })

function holding(first: FeatureCollection): Surveyor {
  const ann = new Surveyor('ann')
  ann.edit((map) => map.merge(first))
  return ann
}

test.each([
  ['from 1', (i: number) => i + 1],
  ['as text', (i: number) => `${i + 1}`],
  ['from 0', (i: number) => i],
])('an unrelated file that counts %s is refused, and can be added as a layer', (_, idOf) => {
  const ann = holding(file(50, north, idOf))
  const before = ann.map.toJSON()
  expect(() => ann.edit((map) => map.merge(file(40, south, idOf)))).toThrow(/would overwrite 3 features/)
  expect(ann.map.toJSON()).toEqual(before)
  ann.edit((map) => map.merge(file(40, south, idOf), { layer: 'south' }))
  expect(ann.map.toJSON().features).toHaveLength(6)
})

test.each([
  ['have moved', file(40, north)],
  ['have other properties', file(50, south)],
])('features that %s are updated', (_, later) => {
  const ann = holding(file(50, north))
  ann.edit((map) => map.merge(later))
  expect(ann.map.toJSON().features).toEqual(later.features)
})

test('other ids identify features by themselves', () => {
  const idOf = (i: number) => 100 + i
  const ann = holding(file(50, north, idOf))
  ann.edit((map) => map.merge(file(40, south, idOf)))
  expect(ann.map.toJSON().features).toEqual(file(40, south, idOf).features)
})
