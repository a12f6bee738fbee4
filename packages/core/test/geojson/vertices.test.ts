import { seededRandom, testActor } from '@joinery/testing'
import { describe, expect, it, vi } from 'vitest'
import { StoredFeature } from '../../src/formats/geojson/stored-feature.ts'
import type { Features, Geometry, Position } from '../../src/geojson.ts'
import { Doc } from '../../src/index.ts'
import { RandomEdits, TYPES } from './random-edits.ts'
import { line, lines, path, point, polygon, SQUARE, type Surveyor, schema, sharing, sync } from './support.ts'

const multi = (geometry: Geometry): Geometry =>
  'coordinates' in geometry
    ? ({ type: `Multi${geometry.type}`, coordinates: [geometry.coordinates] } as Geometry)
    : geometry

/** Reads the feature without any cache. */
const reloaded = ({ doc }: Surveyor) => Doc.load(doc.snapshot(), { schema, actor: testActor('dan') }).root.map.get('f')

interface Sequence {
  readonly at: number[]
  readonly isRing: boolean
  readonly positions: Position[]
}

/** Lists the lines and rings of a geometry in order. Rings are open. */
function sequencesOf(geometry: Geometry, at: number[] = []): Sequence[] {
  if (geometry.type === 'GeometryCollection') {
    return geometry.geometries.flatMap((part, i) => sequencesOf(part, [...at, i]))
  }
  const isRing = geometry.type.endsWith('Polygon')
  const visit = (items: unknown[], to: number[]): Sequence[] =>
    Array.isArray((items[0] as unknown[] | undefined)?.[0])
      ? items.flatMap((item, i) => visit(item as unknown[], [...to, i]))
      : [{ at: to, isRing, positions: items.slice(0, isRing ? -1 : undefined) as Position[] }]
  return geometry.type === 'Point' ? [] : visit(geometry.coordinates, at)
}

/** A ring is compared by its edges, because its start and direction may change. */
const comparable = ({ isRing, positions }: Sequence) =>
  isRing ? positions.map((to, i) => `${[to, positions.at(i - 1)].sort()}`).sort() : positions

describe('operations on vertices', () => {
  it('do to any geometry what the same operation does to an array', () => {
    for (let seed = 1; seed <= 70; seed += 1) {
      const random = seededRandom(seed)
      const [ann] = sharing(new RandomEdits(random).geometry(TYPES[seed % 7]))
      for (let step = 0; step < 12; step += 1) {
        const expected = sequencesOf(ann.geometry as Geometry)
        const sequence = expected[random.below(expected.length || 1)]
        if (sequence === undefined) break
        const { at, positions } = sequence
        const position = [random.below(3e5) / 1e4, random.below(3e5) / 1e4]
        const kind = positions.length < 4 ? random.below(2) : random.below(3)
        const index = random.below(positions.length + Number(kind === 0))
        if (kind === 0) ann.edit((map) => map.insertVertex('f', [...at, index], position))
        else if (kind === 1) ann.edit((map) => map.moveVertex('f', [...at, index], position))
        else ann.edit((map) => map.deleteVertex('f', [...at, index]))
        positions.splice(index, Number(kind > 0), ...(kind < 2 ? [position] : []))
        expect(sequencesOf(ann.geometry as Geometry).map(comparable), `seed ${seed}`).toEqual(expected.map(comparable))
      }
    }
  })

  it('merge even if one person moves every vertex', () => {
    const [ann, ben] = sharing(line('0,0 4,0'))
    ann.edit((map) => {
      map.moveVertex('f', [0], [0, 1])
      map.moveVertex('f', [1], [4, 2])
    })
    ben.edit((map) => map.insertVertex('f', [1], [2, 5]))
    sync(ann, ben)
    expect([ann.geometry, ann.map.conflicts()]).toEqual([line('0,1 2,5 4,2'), []])
  })

  it('take the closing position of a ring for its first vertex, and an empty path for a point', () => {
    const [[plot], [tree]] = [sharing(polygon(SQUARE)), sharing(point(1, 1))]
    plot.edit((map) => map.moveVertex('f', [0, 4], [1, 1]))
    tree.edit((map) => map.moveVertex('f', [], [2, 3]))
    expect([plot.geometry, tree.geometry]).toEqual([polygon('1,1 8,0 8,8 0,8'), point(2, 3)])
  })

  it.each<[string, Geometry | null, (map: Features) => void, string]>([
    ['an index past the end', line('0,0 1,1'), (map) => map.moveVertex('f', [2], [1, 2]), 'CORE_POSITION_INVALID'],
    ['a negative index', line('0,0 1,1'), (map) => map.insertVertex('f', [-1], [1, 2]), 'CORE_POSITION_INVALID'],
    ['a short path', polygon(SQUARE), (map) => map.deleteVertex('f', [0]), 'CORE_POSITION_INVALID'],
    ['a long path', line('0,0 1,1'), (map) => map.moveVertex('f', [0, 0], [1, 2]), 'CORE_POSITION_INVALID'],
    ['no geometry', null, (map) => map.moveVertex('f', [], [1, 2]), 'CORE_POSITION_INVALID'],
    ['a second vertex of a point', point(1, 1), (map) => map.insertVertex('f', [], [1, 2]), 'CORE_POSITION_INVALID'],
    ['a fraction', line('0,0 1,1'), (map) => map.moveVertex('f', [0.5], [1, 2]), 'CORE_VALUE_INVALID'],
    ['metres', line('0,0 1,1'), (map) => map.appendVertices('f', [[5e5, 5e6]]), 'CORE_VALUE_INVALID'],
    ['a line of one vertex', line('0,0 1,1'), (map) => map.deleteVertex('f', [0]), 'CORE_VALUE_INVALID'],
    ['appending to a ring', polygon(SQUARE), (map) => map.appendVertices('f', [[1, 2]]), 'CORE_VALUE_INVALID'],
    [
      'a negative tolerance',
      point(1, 1),
      (map) => map.update('f', point(1, 2), { tolerance: -1 }),
      'CORE_VALUE_INVALID',
    ],
  ])('refuse %s', (_, geometry, edit, code) => {
    const [ann] = sharing(geometry)
    expect(() => ann.edit(edit)).toThrow(expect.objectContaining({ code }))
    expect(ann.geometry).toEqual(geometry)
  })
})

describe('a track', () => {
  it('is not read again by its author or a viewer while it grows', () => {
    const [ann, ben] = sharing(lines('5,5 6,6', '0,0 1,0'))
    const append = (x: number): void => {
      ann.edit((map) => map.appendVertices('f', [[x, 0]]))
      ben.pull(ann)
      expect([ann, ben].map(({ geometry }) => JSON.stringify(geometry).endsWith(`[${x},0]]]}`))).toEqual([true, true])
    }
    ben.map.get('f')
    append(2)
    const read = vi.spyOn(StoredFeature, 'read')
    for (let x = 3; x < 20; x += 1) append(x)
    const reads = read.mock.calls.length
    read.mockRestore()
    expect([reads, ben.map.get('f')]).toEqual([0, reloaded(ann)])
  })

  it('shows what a fresh replica reads, whatever else happens to it', () => {
    const starts = [line('0,0 1,0'), lines('5,5 6,6', '0,0 1,0'), lines('0,0 1,0'), multi(point(1, 1))]
    for (let seed = 1; seed <= 80; seed += 1) {
      const random = seededRandom(seed)
      const edits = new RandomEdits(random)
      const people = sharing(starts[seed % 4] as Geometry)
      if (seed % 3 === 0) people[0].edit((map) => map.update('f', { bbox: [0, 0, 1, 1] } as object))
      for (let step = 0; step < 25; step += 1) {
        const [person, other] = random.shuffle(people) as [Surveyor, Surveyor]
        const [kind, { geometry }] = [random.below(16), person]
        // Few distinct positions, so that two people often append the same one.
        const added = Array.from({ length: 1 + random.below(2) }, () => [random.below(2), 7])
        const last = geometry ? sequencesOf(geometry).at(-1)?.positions : undefined
        if (kind < 3) person.pull(other)
        else if (kind < 6) person.undo[kind === 5 ? 'redo' : 'undo']()
        else if (!geometry || !last?.length) person.edit((map) => map.restore('f'))
        else if (kind === 6) person.edit((map) => (random.below(2) ? map.delete('f') : map.translate('f', [1, 0])))
        else if (kind === 7) person.draw(edits.edit(geometry))
        else {
          person.edit((map) => map.appendVertices('f', added))
          expect(sequencesOf(person.geometry as Geometry).at(-1)?.positions).toEqual([...last, ...added])
        }
        if (random.below(3) > 0) expect(person.map.get('f'), `seed ${seed}`).toEqual(reloaded(person))
      }
      sync(...people)
    }
  })

  it('loses what a failed change appended', () => {
    const [ann] = sharing(line('0,0 1,0'))
    const fail = (map: Features): never => {
      map.appendVertices('f', [[2, 0]])
      throw new Error(JSON.stringify(map.get('f')?.geometry))
    }
    expect(() => ann.edit(fail)).toThrow('[2,0]')
    ann.edit((map) => map.appendVertices('f', [[3, 0]]))
    expect(ann.geometry).toEqual(line('0,0 1,0 3,0'))
  })
})

describe('a tolerance', () => {
  const PLOT = '8.5400001,47.3700002 8.5410003,47.3700004 8.5410002,47.3710001 8.5400004,47.3710003'
  const ROUNDED = '8.54,47.37 8.541,47.37 8.541,47.371 8.54,47.371'
  const save = (person: Surveyor, geometry: Geometry) =>
    person.edit((map) => map.update('f', geometry, { tolerance: 1e-6 }))

  it('lets the edits of two programs that round merge, and keeps the other vertices exact', () => {
    const [ann, ben] = sharing(polygon(PLOT))
    save(ann, polygon(ROUNDED.replace('8.541,47.37 ', '8.5415,47.3695 ')))
    save(ben, polygon(ROUNDED.replace('8.54,47.371', '8.5395,47.3715')))
    sync(ann, ben)
    expect(ann.geometry).toEqual(polygon('8.5400001,47.3700002 8.5415,47.3695 8.5410002,47.3710001 8.5395,47.3715'))
  })

  it('recognises a rounded drag', () => {
    const [ann, ben] = sharing(polygon(PLOT))
    save(ann, polygon(ROUNDED.replaceAll('8.54', '9.54')))
    ben.edit((map) => map.moveVertex('f', [0, 2], [8.6, 47.4]))
    sync(ann, ben)
    expect(sequencesOf(ann.geometry as Geometry)[0]?.positions[2]).toEqual([9.5999999, 47.3999998])
  })

  it('writes nothing for a ring that was rounded, reversed and rotated, even where vertices fell together', () => {
    const [ann] = sharing(polygon(`${PLOT} 8.5400002,47.3710002`))
    const file = polygon('8.541,47.37 8.54,47.37 8.54,47.371 8.54,47.371 8.541,47.371')
    const feature = { ...ann.map.get('f'), geometry: file }
    expect(ann.edit((map) => map.merge(feature, { tolerance: 1e-6 }))).toBeUndefined()
  })

  it('is not needed for six decimals', () => {
    const [ann, ben] = sharing(polygon(PLOT))
    ann.draw(polygon(ROUNDED.replace('8.541,47.37 ', '8.5415,47.3695 ')))
    ben.draw(polygon(ROUNDED.replace('8.54,47.371', '8.5395,47.3715')))
    sync(ann, ben)
    expect(ann.geometry).toEqual(polygon('8.5400001,47.3700002 8.5415,47.3695 8.5410002,47.3710001 8.5395,47.3715'))
  })

  it.each(['8.5400002', '8.540001'])('is zero by default, so that a small correction is written: %s', (x) => {
    const [ann] = sharing(polygon(PLOT))
    const corrected = polygon(PLOT.replace('8.5400001', x))
    ann.draw(corrected)
    expect(ann.geometry).toEqual(corrected)
  })
})

describe('a single part and its multi form', () => {
  const edits: [Geometry, Geometry][] = [
    [point(1, 1), point(2, 2)],
    [line('0,0 4,0 8,0'), line('0,0 4,1 8,0')],
    [polygon(SQUARE), polygon('0,0 8,0 9,9 0,8')],
  ]

  it.each(edits)('are one drawing, which shows in the form that was written last: %j', (first, edited) => {
    const single = (geometry: Geometry): Geometry => geometry
    for (const [from, to] of [[single, multi] as const, [multi, single] as const]) {
      const [office, field] = sharing(from(first))
      office.draw(to(first))
      field.draw(from(edited))
      sync(office, field)
      expect([office.geometry, office.map.conflicts()]).toEqual([to(edited), []])
      office.undo.undo()
      expect(office.geometry).toEqual(from(edited))
    }
  })

  it('number their vertices as they show', () => {
    const [[ann], [ben], [cem]] = [sharing(line('0,0 4,0')), sharing(lines('0,0 4,0')), sharing(point(1, 1))]
    ann.draw(lines('0,0 4,0'))
    ben.draw(line('0,0 4,0'))
    cem.draw(multi(point(1, 1)))
    ann.edit((map) => map.moveVertex('f', [0, 1], [4, 1]))
    ben.edit((map) => map.moveVertex('f', [1], [4, 1]))
    cem.edit((map) => map.insertVertex('f', [1], [2, 2]))
    const points = { type: 'MultiPoint', coordinates: path('1,1 2,2') }
    expect([ann.geometry, ben.geometry, cem.geometry]).toEqual([lines('0,0 4,1'), line('0,0 4,1'), points])
  })

  it('show as the multi form once somebody adds a part', () => {
    const [ann, ben] = sharing(lines('0,0 4,0'))
    ann.draw(line('0,0 4,0'))
    ben.draw(lines('0,0 4,0', '5,5 6,6'))
    sync(ann, ben)
    expect(ann.geometry).toEqual(lines('0,0 4,0', '5,5 6,6'))
  })
})
