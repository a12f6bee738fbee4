/** A document with a map and linked data, and edits that touch both. */
import { defineSchema, lww, type RootFields } from '@joinery/core'
import { type Feature, features } from '@joinery/core/geojson'
import { linkedData } from '@joinery/core/json-ld'

export const VOCABULARY = 'https://example.org/'
export const context = { '@vocab': VOCABULARY, steps: { '@container': '@list' } }
export const schema = defineSchema({
  title: lww<string>(),
  map: features(),
  data: linkedData({ context, single: ['name'], text: ['notes'] }),
})
export type Root = RootFields<typeof schema.fields>

export const point = (id: string, x = 0, more: Partial<Feature> = {}): Feature => ({
  type: 'Feature',
  id,
  properties: { name: id },
  geometry: { type: 'Point', coordinates: [x, 0] },
  ...more,
})

export function fill({ map, data }: Root): void {
  const coordinates = [0, 2, 4, 6].map((x) => [x, 0])
  map.merge(point('pipe', 0, { geometry: { type: 'LineString', coordinates } }))
  data.create({ '@id': 'urn:pipe', name: 'pipe', notes: 'lead', steps: { '@list': ['dig'] } })
}

export const rename =
  (name: string) =>
  ({ map, data }: Root): void => {
    map.update('pipe', { properties: { name } })
    data.node('urn:pipe').set('name', name)
  }

/** Appends a vertex, a word and a list item. */
export const extend =
  (x: number) =>
  ({ map, data }: Root): void => {
    const geometry = map.get('pipe')?.geometry
    if (geometry?.type !== 'LineString') throw new Error('the pipe is missing')
    map.update('pipe', { ...geometry, coordinates: [...geometry.coordinates, [x, 1]] })
    const node = data.node('urn:pipe')
    node.text('notes').insert(node.text('notes').length, ` ${x}`)
    node.list('steps').push(`step ${x}`)
  }
