import { describe, expect, it } from 'vitest'
import type { Geometry } from '../../src/geojson.ts'
import { purge } from '../../src/index.ts'
import { feature, group, line, lines, path, point, polygon, SQUARE, type Surveyor, sharing, sync } from './support.ts'

const [HOLE, OTHER_HOLE] = ['1,1 1,2 2,2', '5,5 5,7 6,6']
const square = polygon(SQUARE)

/** The original, Ann's edit, Ben's later edit, and the result. */
const cases: Record<string, readonly [Geometry, Geometry, Geometry, Geometry]> = {
  'different vertices': [
    square,
    polygon('-1,-1 8,0 8,8 0,8'),
    polygon('0,0 8,0 9,9 0,8'),
    polygon('-1,-1 8,0 9,9 0,8'),
  ],
  'a ring that comes back rotated and reversed': [
    square,
    polygon('9,9 8,0 0,0 0,8'),
    polygon('0,0 9,0 8,8 0,8'),
    polygon('0,0 9,0 9,9 0,8'),
  ],
  'two moves of a vertex': [point(1, 1), point(5, 1), point(1, 7), point(1, 7)],
  'a move, then a deletion': [line('0,0 1,0 2,0'), line('0,0 1,5 2,0'), line('0,0 2,0'), line('0,0 2,0')],
  'a deletion, then a move': [line('0,0 1,0 2,0'), line('0,0 2,0'), line('0,0 1,5 2,0'), line('0,0 1,5 2,0')],
  'insertions in one edge': [
    line('0,0 9,0'),
    line('0,0 5,1 6,1 9,0'),
    line('0,0 1,1 2,1 9,0'),
    line('0,0 1,1 2,1 5,1 6,1 9,0'),
  ],
  'equal insertions': [line('0,0 9,0'), line('0,0 5,1 9,0'), line('0,0 5,1 9,0'), line('0,0 5,1 9,0')],
  'an insertion beside a moved vertex': [
    line('0,0 8,0 9,0'),
    line('0,0 1,1 8,1 9,0'),
    line('0,0 8,2 9,0'),
    line('0,0 1,1 8,2 9,0'),
  ],
  'too many deletions': [square, polygon('0,0 8,8 0,8'), polygon('0,0 8,0 8,8'), polygon('0,0 8,0 8,8')],
  'a drag and an edit': [line('0.1,0 2,0'), line('0.3,1 2.2,1'), line('0.1,0 1,1 3,0'), line('0.3,1 1.2,2 3.2,1')],
  'a drag of one part': [
    lines('0,0 1,0', '5,5 6,5'),
    lines('0,1 1,1', '5,5 6,5'),
    lines('0,0 2,0', '5,5 7,5'),
    lines('0,1 2,1', '5,5 7,5'),
  ],
  'a deleted part and an edit of the next': [
    lines('0,0 1,0', '5,5 6,5'),
    lines('5,5 6,5'),
    lines('0,0 1,0', '5,5 7,5'),
    lines('5,5 7,5'),
  ],
  'a deleted hole that is edited': [
    polygon(SQUARE, HOLE),
    polygon(SQUARE, '1,1 1,3 2,2'),
    square,
    polygon(SQUARE, '1,1 1,3 2,2'),
  ],
  'a deleted part and a drag': [
    lines('0,0 1,0', '5,5 6,5'),
    lines('5,5 6,5'),
    lines('0,1 1,1', '5,6 6,6'),
    lines('5,6 6,6'),
  ],
  'members of a collection': [
    group(point(1, 1), line('0,0 2,0')),
    group(point(3, 3), line('0,0 2,0')),
    group(point(1, 1), line('0,0 4,0')),
    group(point(3, 3), line('0,0 4,0')),
  ],
  'a resized shell and an edited hole': [
    polygon(SQUARE, HOLE),
    polygon('-1,-1 9,-1 9,9 -1,9', HOLE),
    polygon(SQUARE, '1,1 1,3 2,2'),
    polygon('-1,-1 9,-1 9,9 -1,9', '1,1 1,3 2,2'),
  ],
  heights: [line('0,0,1 2,0,1'), line('0,0,5 2,0,1'), line('0,0,1 2,0,7'), line('0,0,5 2,0,7')],
}

function merged(original: Geometry, first: Geometry, second: Geometry): [Surveyor, Surveyor] {
  const [ann, ben] = sharing(original)
  ann.draw(first)
  ben.draw(second)
  sync(ann, ben)
  return [ann, ben]
}

describe('concurrent edits', () => {
  it.each(Object.entries(cases))('merges %s', (_, [original, first, second, result]) => {
    expect(merged(original, first, second)[0].geometry).toEqual(result)
  })

  it('keeps the holes of both', () => {
    const [ann] = merged(square, polygon(SQUARE, HOLE), polygon(SQUARE, OTHER_HOLE))
    expect([polygon(SQUARE, HOLE, OTHER_HOLE), polygon(SQUARE, OTHER_HOLE, HOLE)]).toContainEqual(ann.geometry)
  })

  it('does not interleave vertices that are prepended one by one', () => {
    const [ann, ben] = merged(line('0,0 9,0'), line('1,1 0,0 9,0'), line('0,0 9,0'))
    for (const start of ['2,1', '3,1 2,1', '4,1 3,1 2,1']) {
      ann.draw(line(`${start} 1,1 0,0 9,0`))
      ben.draw(line(`${start.replaceAll(',1', ',2')} 1,1 0,0 9,0`))
    }
    sync(ann, ben)
    expect(JSON.stringify(ann.geometry)).toContain('[4,1],[3,1],[2,1]')
    expect(JSON.stringify(ann.geometry)).toContain('[4,2],[3,2],[2,2]')
  })

  it('keeps a deleted feature whole if it was edited, until it is deleted again', () => {
    const [ann, ben] = sharing(square)
    ben.edit((map) => map.update('f', { properties: { trees: 3 } }))
    ann.edit((map) => map.update('f', { layer: 'plots' }))
    ann.edit((map) => map.delete('f'))
    sync(ann, ben)
    expect(ann.map.get('f')).toMatchObject({ geometry: square, properties: { name: 'plot', trees: 3 } })
    ann.edit((map) => map.delete('f'))
    sync(ann, ben)
    expect([ben.map.size, ben.map.deleted().length]).toEqual([0, 1])
  })
})

describe('conflicts', () => {
  const [edited, redrawn] = [polygon('0,0 8,0 9,9 0,8'), polygon('1,1 3,1 2,2')]

  it.each([
    ['an edit of a redrawn shape', redrawn, edited, [edited]],
    ['the earlier of two drawings', point(1, 1), redrawn, [point(1, 1)]],
    ['nothing for equal drawings', redrawn, redrawn, []],
  ])('lists %s, also after a purge', (_, first, second, losers) => {
    const [ann, ben] = merged(square, first, second)
    ann.edit((map) => purge(map))
    expect(ann.geometry).toEqual(redrawn)
    expect(ann.map.conflicts().map(({ value }) => value)).toEqual(losers)
    ann.edit((map) => map.resolve('f'))
    sync(ann, ben)
    expect([ben.geometry, ben.map.conflicts()]).toEqual([redrawn, []])
  })

  it('lists an edit of points that were reordered', () => {
    const points = (text: string): Geometry => ({ type: 'MultiPoint', coordinates: path(text) })
    const [ann] = merged(points('0,0 1,3 2,1'), points('2,1 1,3 0,0'), points('0,0 2,1'))
    expect(ann.map.conflicts()).toMatchObject([{ value: points('0,0 2,1') }])
  })

  it.each([
    ['drawing', square, edited, redrawn],
    ['move of a deleted vertex', square, edited, polygon('0,0 8,0 0,8')],
    ['drag of a part', lines('0,0 1,0', '5,5 6,5'), lines('0,1 1,1', '5,5 6,5'), lines('0,2 1,2', '5,5 6,5')],
  ])('prefers a hidden %s', (_, original, hidden, winner) => {
    const [ann, ben] = merged(original, hidden, winner)
    for (const conflict of structuredClone(ben.map.conflicts())) ben.edit((map) => map.prefer(conflict))
    sync(ann, ben)
    expect([ann.geometry, ann.map.conflicts()]).toEqual([hidden, []])
  })

  it('lists a losing drag', () => {
    const [ann] = merged(line('0,0 1,0'), line('0,3 1,3'), line('5,0 6,0'))
    expect(ann.map.conflicts()).toMatchObject([{ kind: 'drag', value: [-5, 3] }])
  })

  it('lists losing properties and vertices', () => {
    const [ann, ben] = sharing(point(1, 1))
    ann.edit((map) => map.update('f', { geometry: point(2, 2), properties: { name: 'oak', age: 3 } }))
    ben.edit((map) => map.update('f', { geometry: point(3, 3), properties: { name: 'ash', age: 3 } }))
    sync(ann, ben)
    const key = ann.map.keyOf('f')
    expect(ann.map.conflicts()).toEqual([
      { key, kind: 'property', name: 'name', value: 'oak' },
      { key, kind: 'vertex', shown: [3, 3], value: [2, 2] },
    ])
    ann.edit((map) => map.resolve('f'))
    expect([ann.map.conflicts(), ann.map.get('f')]).toEqual([[], ben.map.get('f')])
  })
})

describe('undo', () => {
  it.each([
    ['feature', [feature(point(1, 1))]],
    ['vertex', [feature(polygon(`${SQUARE} -1,4`), {}, { id: 'f' })]],
    ['hole', [feature(polygon(SQUARE, HOLE), {}, { id: 'f' })]],
    ['drawing', [feature(point(1, 1), {}, { id: 'f' })]],
  ])('keeps a %s that two people added until both have undone it', (_, file) => {
    const [ann, ben] = sharing(square)
    const geometries = () => Array.from(ann.map, ({ geometry }) => geometry)
    for (const person of [ann, ben]) person.edit((map) => map.merge(file))
    const added = geometries()
    ann.undo.undo()
    sync(ann, ben)
    expect(geometries()).toEqual(added)
    ben.undo.undo()
    sync(ann, ben)
    expect([geometries(), ann.map.conflicts()]).toEqual([[square], []])
  })

  it.each(['before', 'after'])('keeps a new feature whose edit by somebody else arrives %s', (when) => {
    const [ann, ben] = sharing(square)
    ben.edit((map) => map.update('f', { properties: { trees: 3 } }))
    if (when === 'before') sync(ann, ben)
    ann.undo.undo()
    expect(ann.map.has('f')).toBe(when === 'before')
    sync(ann, ben)
    expect(ann.map.get('f')).toMatchObject({ geometry: square, properties: { trees: 3 } })
  })

  it('lists an undone drawing as a conflict if somebody has edited it', () => {
    const [ann, ben] = merged(square, line('0,0 9,0'), square)
    ben.draw(line('0,0 9,0 9,9'))
    sync(ann, ben)
    ann.undo.undo()
    expect([ann.geometry, ann.map.conflicts()]).toMatchObject([square, [{ value: line('0,0 9,0 9,9') }]])
  })

  it('keeps vertices that others added after an undone one', () => {
    const [ann, ben] = merged(line('0,0 9,0'), line('0,0 1,1 9,0'), line('0,0 9,0'))
    ben.draw(line('0,0 1,1 2,2 9,0'))
    ann.undo.undo()
    sync(ann, ben)
    expect(ann.geometry).toEqual(line('0,0 2,2 9,0'))
  })
})
