// Integration test: many random inputs.
import { seededRandom } from '@joinery/testing'
import { describe, expect, it } from 'vitest'
import { type Feature, parseGeoJson, stringifyGeoJson } from '../../src/geojson.ts'
import { feature, group, line, point, polygon, SQUARE, Surveyor, sharing, sync } from './support.ts'

const oak = feature(point(1, 2, 30), { species: 'Chêne', age: 80 })
const text = JSON.stringify(oak)
const collection = (features: unknown[], members = {}) => ({ type: 'FeatureCollection', ...members, features })

/** Imports a file twice, and returns what a second replica exports. */
function roundTrip(file: string | Uint8Array): string {
  const [ann, ben] = [new Surveyor('ann'), new Surveyor('ben')]
  ann.edit((map) => map.set(parseGeoJson(file)))
  ben.pull(ann)
  const exported = stringifyGeoJson(ben.map.toJSON())
  for (const again of [file, exported]) {
    for (const method of ['set', 'merge'] as const)
      expect(ben.edit((map) => map[method](parseGeoJson(again)))).toBeUndefined()
  }
  return exported
}

describe('reading', () => {
  it.each(
    Object.entries({
      'an array': `[${text},${text}]`,
      'one feature per line': `${text}\r\n\r\n${text}\r\n`,
      'RFC 8142': `\x1e${JSON.stringify(oak, null, 2)}\n\x1e${text}\n`,
      'a byte order mark': `\ufeff${JSON.stringify(collection([oak, oak]))}`,
      'bytes with a byte order mark': Buffer.from(`\ufeff${text}${text}`),
    }),
  )('accepts %s', (_, file) => {
    expect(roundTrip(file)).toBe(`{"type":"FeatureCollection","features":[\n${text},\n${text}\n]}\n`)
  })

  it('keeps ids, nulls, empty geometries and foreign members', () => {
    const file = collection(
      [
        feature(null, null, { id: 1, title: 'x' }),
        feature(Object.assign(point(), { accuracy: 3 }), JSON.parse('{"__proto__":{"a":1},"":null}'), { id: '1' }),
        feature(group(group(), polygon()), {}, { id: 1 }),
      ],
      { name: 'trees', crs: { type: 'name', properties: { name: 'urn:ogc:def:crs:OGC:1.3:CRS84' } } },
    )
    expect(JSON.parse(roundTrip(JSON.stringify(file)))).toEqual(file)
  })

  it('rewinds rings and recomputes boxes', () => {
    const bbox = [0, 0, 0, 0]
    const file = [
      feature(polygon('0,0 0,8 8,8 8,0'), {}, { bbox }),
      feature(group(point(178, 1), point(-179, 2)), {}, { bbox }),
    ]
    expect(JSON.parse(roundTrip(JSON.stringify(file))).features).toMatchObject([
      { bbox: [0, 0, 8, 8], geometry: polygon(SQUARE) },
      { bbox: [178, 1, -179, 2] },
    ])
  })

  it('keeps integers beyond 2^53, and strings that look like them', () => {
    const big = '11436577327154390729'
    const one = `{"type":"Feature","id":${big},"properties":{"a":[-${big}],"b":"${big}"},"geometry":null}`
    const file = `{"type":"FeatureCollection","total":${big},"features":[\n${one}\n]}\n`
    expect(parseGeoJson(file).features[0]?.id).toBe(big)
    expect(roundTrip(file)).toBe(file)
  })

  it('keeps a column real, in any form of file and in a layer', () => {
    const one = (height: string) =>
      `{"type":"Feature","properties":{"height":${height},"age":3,"more":{"age":3}},"geometry":{"type":"Point","coordinates":[8,47]}}`
    const spelled = one('12.0').replace('"more":{"age":3}', '"more":{"age":3.0}').replace('47', '47.0')
    const expected = `{"type":"FeatureCollection","features":[\n${one('12.0')},\n${one('13.0')}\n]}\n`
    const both = `${spelled},${one('13')}`
    for (const file of [
      `[${both}]`,
      `{"type":"FeatureCollection","features":[${both}]}`,
      `${one('1.2e1')}\n${one('13')}`,
    ])
      expect(roundTrip(file)).toBe(expected)
    const ann = new Surveyor('ann')
    ann.edit((map) => map.merge(parseGeoJson(spelled), { layer: 'trees' }))
    expect(stringifyGeoJson(ann.map.layer('trees'))).toContain('"height":12.0,"age":3,')
  })

  it.each<[string | Uint8Array, string]>([
    [Buffer.from('SQLite format 3\0\xff', 'latin1'), 'is a GeoPackage'],
    [Buffer.from('0000270a00000000', 'hex'), 'is a Shapefile'],
    [Buffer.from('PK\x03\x04'), 'compressed with zip'],
    [' ', 'the file is empty'],
    [text.replace('age', 'a'.repeat(1001)), 'propertyNameBytesMax'],
    ['{\n "a": NaN}', 'line 2, column 7: expected a JSON value, got "NaN}"'],
    [text.slice(0, -1), 'got the end of the file'],
    [`${text}\n${text.replace('1,2,30', '1')}`, 'line 2, geometry.coordinates: expected a position'],
    [text.replace('80', '1e999'), 'properties.age: Infinity is not JSON'],
    [Buffer.from(`\n${text}`, 'latin1'), 'the file is not UTF-8: save it as UTF-8'],
    [Buffer.from(`\ufeff${text}`, 'utf16le'), 'the file is not UTF-8: save it as UTF-8'],
    ['{"type":"Polygon","coordinates":[[[0,0],[1,0],[1,1],[0,1]]]}', 'coordinates[0]: the ring is not closed'],
    [JSON.stringify(point(797494, 5827326)), 'ogr2ogr'],
    [
      JSON.stringify(collection([], { crs: { type: 'EPSG', properties: { code: 3857 } } })),
      '"EPSG:3857" is not WGS 84',
    ],
    ['{"type":"GeometryCollection","geometries":['.repeat(5000) + ']}'.repeat(5000), 'geometryDepthMax'],
  ])('refuses malformed file %#', (file, message) => {
    expect(() => parseGeoJson(file)).toThrow(message)
  })

  it('either refuses a damaged file or reads it as JSON.parse does', () => {
    const random = seededRandom(1)
    for (let i = 0; i < 2000; i += 1) {
      const damaged = [...text]
        .toSpliced(random.below(text.length), random.below(3), '{}[]",:\\1e- '.charAt(random.below(13)))
        .join('')
      let read: Feature[]
      try {
        read = parseGeoJson(damaged).features
      } catch (error) {
        expect(error).toMatchObject({ code: 'CORE_VALUE_INVALID' })
        continue
      }
      expect(read).toEqual([JSON.parse(damaged, (_, value) => (value === 0 ? 0 : value))])
    }
  })
})

describe('importing', () => {
  it('changes nothing if one feature is invalid', () => {
    const [ann] = sharing(null)
    const file = collection([oak, feature(line('0,0'))])
    expect(ann.edit((map) => expect(() => map.set(file)).toThrow('features[1].geometry.coordinates'))).toBeUndefined()
  })

  it('merges equal concurrent imports, and keeps different features with one id', () => {
    const [ann, ben] = [new Surveyor('ann'), new Surveyor('ben')]
    ann.edit((map) => map.set([oak, oak, feature(point(1, 1), {}, { id: 1 })]))
    ben.edit((map) => map.set([oak, oak, feature(point(2, 2), {}, { id: 1 })]))
    sync(ann, ben)
    expect([ann.map.size, ann.map.problems()]).toMatchObject([4, [{ kind: 'repeated-id' }]])
  })

  it.each<[string, object, object, string?]>([
    ['its id', feature(point(1, 1), { a: 1 }, { id: 7 }), feature(point(2, 2), { a: 2 }, { id: 7 })],
    ['a property', feature(point(1, 1), { ref: 7, a: 1 }), feature(point(2, 2), { ref: 7, a: 2 }), 'ref'],
    ['its properties', feature(point(1, 1), { a: 1 }), feature(point(2, 2), { a: 1 })],
    ['its geometry', feature(point(1, 1), { a: 1 }), feature(point(1, 1), { a: 2 })],
    ['most vertices', feature(polygon(SQUARE)), feature(polygon('0,0 8,0 9,9 0,8'))],
  ])('recognises a feature by %s', (_, before, after, matchBy) => {
    const ann = new Surveyor('ann')
    ann.edit((map) => map.set([before]))
    const [key] = ann.map.keys()
    ann.edit((map) => map.set([oak, after], { matchBy }))
    expect(ann.map.entries()).toEqual([
      [expect.any(String), oak],
      [key, after],
    ])
  })

  it.each(['set', 'merge'] as const)('%s recognises the ids that GDAL has moved into a column', (method) => {
    const ann = new Surveyor('ann')
    const ash = feature(point(2, 2), { height: 3 }, { id: 'ash' })
    ann.edit((map) => map.set([{ ...oak, id: 'oak', layer: 'trees' }, ash]))
    const table = (height: number) => [
      { ...oak, properties: { id: 'oak', ...oak.properties, height: null } },
      feature(point(2, 2), { id: 'ash', species: null, age: null, height }),
    ]
    expect(ann.edit((map) => map[method](table(3)))).toBeUndefined()
    ann.edit((map) => map[method](table(4)))
    expect([ann.map.size, ann.map.get('ash')]).toEqual([2, { ...ash, properties: { height: 4 } }])
    expect(ann.edit((map) => map[method](table(4), { matchBy: 'id' }))).toBeUndefined()
  })

  it('does not take the column `id` of an unrelated file for the ids of its features', () => {
    const ann = new Surveyor('ann')
    const features = [{ ...oak, id: '1' }, feature(point(5, 5), { id: '1', age: 80 })]
    for (const each of features) ann.edit((map) => map.merge(each))
    expect([...ann.map]).toEqual(features)
  })

  it('keeps features with their keys when ids that are row numbers shift', () => {
    const ann = new Surveyor('ann')
    const rows = (...names: string[]) => names.map((name, id) => feature(point(name.length, 0), { name }, { id }))
    ann.edit((map) => map.set(rows('birch', 'ash', 'lime')))
    const keys = ann.map.keys()
    ann.edit((map) => map.set(rows('ash', 'LIME')))
    expect([ann.map.keys(), [...ann.map]]).toEqual([keys.slice(1), rows('ash', 'LIME')])
  })

  it('does not double a feature without an id that was edited since the last merge', () => {
    const ann = new Surveyor('ann')
    ann.edit((map) => map.merge(oak))
    ann.edit((map) => map.update(map.keys()[0] ?? '', { geometry: point(5, 5), layer: 'trees' }))
    ann.edit((map) => map.merge(oak))
    expect([...ann.map]).toEqual([{ ...oak, layer: 'trees' }])
  })

  it('merges large integers in different properties', () => {
    const [ann, ben] = sharing(null)
    const file = (name: string) =>
      `{"type":"Feature","id":"f","properties":{"${name}":9007199254740993},"geometry":null}`
    ann.edit((map) => map.merge(parseGeoJson(file('a'))))
    ben.edit((map) => map.merge(parseGeoJson(file('b'))))
    sync(ann, ben)
    expect(stringifyGeoJson(ann.map.toJSON())).toContain('{"a":9007199254740993,"b":9007199254740993}')
  })

  it('does not overwrite a feature in a layer with one that has its id but no layer', () => {
    const ann = new Surveyor('ann')
    ann.edit((map) => map.merge({ ...oak, id: 0 }, { layer: 'trees' }))
    ann.edit((map) => map.merge(feature(point(2, 2), {}, { id: 0 })))
    expect([...ann.map]).toMatchObject([oak, { geometry: point(2, 2) }])
  })

  it('keeps layers apart whose ids overlap', () => {
    const ann = new Surveyor('ann')
    ann.edit((map) => {
      map.set(feature(point(1, 1), {}, { id: 1 }), { layer: 'trees' })
      map.merge(feature(point(2, 2), {}, { id: 1, layer: 'wells' }))
      map.set(feature(point(3, 3), {}, { id: 1 }), { layer: 'trees' })
    })
    expect(ann.map.layers().map((name) => ann.map.layer(name).features)).toMatchObject([
      [{ geometry: point(3, 3) }],
      [{ geometry: point(2, 2) }],
    ])
  })

  it('equals any series of files, with missing and repeated ids', () => {
    const random = seededRandom(2)
    const [ann, ben] = sharing(null)
    const pick = <T>(...values: T[]) => values[random.below(values.length)] as T
    for (let i = 0; i < 200; i += 1) {
      const person = pick(ann, ben)
      const file = Array.from({ length: random.below(8) }, () =>
        feature(pick(null, point(1, 1), line('0,0 1,1')), pick<object | null>(null, {}, { a: 1 }, { b: 2 }), {
          ...pick<object>({}, { id: 1 }, { id: 2 }),
          ...pick<object>({}, { layer: 'x' }),
        }),
      )
      const method = pick<'set' | 'merge'>('set', 'merge')
      person.edit((map) => map[method](file))
      if (method === 'set') expect([...person.map]).toEqual(file)
      expect(person.edit((map) => map[method](file))).toBeUndefined()
      if (i % 3 === 0) sync(ann, ben)
    }
  })

  it('stores shapes above the limit of a value, in steps, and moves a vertex in under 200 bytes', () => {
    const coordinates = Array.from({ length: 30_000 }, (_, i) => [Math.cos(i), Math.sin(i)])
    const file = [feature({ type: 'LineString', coordinates }, { note: '🌳'.repeat(200_000) }, { id: 'f' }), oak]
    const [ann, ben] = [new Surveyor('ann'), new Surveyor('ben')]
    expect(ann.map.steps('set', file).map((step) => ann.edit(step)).length).toBeGreaterThan(1)
    expect(ann.doc.snapshot().length).toBeLessThan(Buffer.byteLength(JSON.stringify(file)) * 1.01)
    coordinates[20_000] = [Math.PI, Math.E]
    expect(ann.edit((map) => map.set(file))?.length).toBeLessThan(200)
    ben.pull(ann)
    expect(JSON.stringify([...ben.map]) === JSON.stringify(file)).toBe(true)
  })
})
