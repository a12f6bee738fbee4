import { describe, expect, test } from 'vitest'
import type { Features, Geometry } from '../../src/geojson.ts'
import { Doc, HybridClock, purge, purgeExpired } from '../../src/index.ts'
import { deferRepairs, lateWritesIn, purgeAll, repair } from '../../src/internal.ts'
import { testActor } from '../fuzz/actors.ts'
import { DAY_MS, team, transfers } from '../revocable/users.ts'
import { line, lines, point, schema } from './support.ts'

const AT_ONCE = { ageMsMax: 0 }
const well = { id: 'f', geometry: line('0,0 1,1 2,0'), properties: { name: 'Secret', depth: 1 } }

const stores = ({ doc }: { readonly doc: Pick<Doc, 'snapshot'> }, text: string): boolean =>
  Buffer.from(doc.snapshot()).includes(text)

describe.each(transfers)('exchanging %s', (by) => {
  const surveyors = (geometry: Geometry = well.geometry) =>
    team(schema, ({ map }) => map.add({ ...well, geometry }), by)

  function deleted() {
    const all = surveyors()
    all.ann.edit(({ map }) => map.delete('f'))
    return all
  }

  test('a deleted feature expires after 30 days, also on a host without a schema', () => {
    const { ann, wall } = deleted()
    const actor = { ...testActor('host'), clock: new HybridClock(() => wall.ms) }
    const host = { doc: Doc.load(ann.doc.snapshot(), { actor }) }
    for (const [days, isStored] of [
      [29, true],
      [2, false],
    ] as const) {
      wall.ms += days * DAY_MS
      purgeExpired(host.doc)
      expect(stores(host, 'Secret')).toBe(isStored)
    }
    expect(purgeExpired(host.doc, AT_ONCE)).toEqual([])
  })

  test('the late edits of two devices bring back an expired feature, with both edits', () => {
    const { ann, ben, cem, sync } = deleted()
    purgeExpired(ann.doc, AT_ONCE)
    ben.edit(({ map }) => map.update('f', { properties: { depth: 2 } }))
    cem.edit(({ map }) => map.moveVertex('f', [1], [1, 5]))
    ben.restart()
    const edited = { geometry: line('0,0 1,5 2,0'), properties: { name: 'Secret', depth: 2 } }
    expect(sync().map.features).toMatchObject([edited])
    expect(ann.doc.root.map.conflicts()).toEqual([])
  })

  test.each(['before', 'after'])('an undo %s learning of the expiry restores the feature', (when) => {
    const { ann, ben, sync } = deleted()
    sync()
    purgeExpired(ben.doc, AT_ONCE)
    if (when === 'after') sync()
    ann.restart()
    ann.undo()
    expect(sync().map.features).toMatchObject([well])
    ann.redo()
    expect(sync().map.features).toEqual([])
    purgeExpired(ben.doc, AT_ONCE)
    sync()
    ann.undo()
    expect(sync().map.features).toMatchObject([well])
  })

  test('a redo adds a feature again that has expired after its undo', () => {
    const { ann, sync } = surveyors()
    ann.edit(({ map }) => map.add(point(7, 7)))
    ann.undo()
    expect(purgeExpired(ann.doc, AT_ONCE)).toHaveLength(1)
    ann.redo()
    expect(sync().map.features).toMatchObject([well, { geometry: point(7, 7) }])
  })

  test('a feature that was purged explicitly stays deleted, and a late edit is reported', () => {
    const { ann, ben, sync } = deleted()
    ann.edit(({ map }) => purge(map, 'f'))
    ben.edit(({ map }) => map.update('f', { properties: { depth: 2 } }))
    ann.receive(ben, by)
    expect(lateWritesIn(ann.doc)).toBe(1)
    deferRepairs(ben.doc)
    ben.receive(ann, by)
    expect(repair(ben.doc)).toMatchObject({ change: undefined, voided: [{ value: { '.depth': [2] } }] })
    ann.undo()
    expect([sync().map.features, ann.doc.root.map.deleted(), stores(ben, 'Secret')]).toEqual([[], [], false])
  })

  test.each<[string, Geometry, (map: Features) => void]>([
    ['a moved point', point(12.345, 0), (map) => map.update('f', point(1, 1))],
    ['a deleted vertex', line('0,0 12.345,1 2,0'), (map) => map.deleteVertex('f', [1])],
    ['a dragged line', line('0,0 12.345,1'), (map) => map.translate('f', [1, 1])],
    ['a deleted part', lines('0,0 1,1', '5,5 12.345,5'), (map) => map.update('f', lines('0,0 1,1'))],
    ['a replaced drawing', line('0,0 12.345,1'), (map) => map.update('f', point(1, 1))],
  ])('a purge drops an overwritten property and %s, and an undo then does no harm', (_, geometry, edit) => {
    const { ann, ben, sync } = surveyors(geometry)
    ann.edit(({ map }) => [edit(map), map.update('f', { properties: { name: 'Public' } })])
    const shown = sync()
    purgeAll(ben.doc)
    expect([sync(), stores(ann, 'Secret'), stores(ann, '12.345')]).toEqual([shown, false, false])
    expect(ben.edit(purge)).toBeUndefined()
    ann.undo()
    expect([sync(), ann.doc.root.map.conflicts()]).toEqual([shown, []])
  })

  function folded() {
    const all = surveyors()
    all.ann.edit(({ map }) => [map.moveVertex('f', [0], [0, 3]), map.update('f', { properties: { name: 'Public' } })])
    all.sync()
    all.ann.edit(purge)
    return all
  }

  test('late edits of a purged geometry merge as if there had been no purge', () => {
    const { ann, ben, cem, sync } = folded()
    ben.edit(({ map }) => map.appendVertices('f', [[4, 4]]))
    cem.edit(({ map }) => map.moveVertex('f', [1], [1, 5]))
    expect(sync().map.features).toMatchObject([{ geometry: line('0,3 1,5 2,0 4,4') }])
    expect([ann.doc.root.map.conflicts(), stores(ann, 'Secret')]).toEqual([[], false])
  })

  test('a late edit of a purged geometry is a conflict if that has been edited since', () => {
    const { ann, ben, sync } = folded()
    ann.edit(({ map }) => map.moveVertex('f', [2], [2, 2]))
    ben.edit(({ map }) => map.moveVertex('f', [1], [1, 5]))
    expect(sync().map.features).toMatchObject([{ geometry: line('0,3 1,1 2,2') }])
    expect(ann.doc.root.map.conflicts()).toMatchObject([{ value: line('0,3 1,5 2,0') }])
  })

  test.each<[string, (map: Features) => unknown, object[]]>([
    ['drawing', (map) => map.update('f', point(9, 9)), [{ geometry: point(9, 9) }]],
    ['deletion', (map) => map.delete('f'), []],
    ['deletion and purge', (map) => [map.delete('f'), purge(map)], []],
    ['purge', purge, [{ geometry: line('0,3 1,1 2,0') }]],
  ])('a purge of a geometry does not disturb a concurrent %s', (_, edit, features) => {
    const { ann, ben, sync } = folded()
    ben.edit(({ map }) => edit(map))
    expect(sync().map.features).toMatchObject(features)
    expect(ann.doc.root.map.conflicts()).toEqual([])
  })
})

test('`purgeAll` rewrites more content than one change can hold', () => {
  const doc = new Doc({ schema, actor: testActor('ann'), incarnation: 'first' })
  const properties = { name: 'Secret', notes: 'x'.repeat(900_000) }
  for (let id = 0; id < 20; id += 1) {
    doc.change(({ map }) => map.update(map.add({ id, geometry: null, properties }), { properties: { name: 'Public' } }))
  }
  purgeAll(doc)
  expect([stores({ doc }, 'Secret'), doc.root.map.size, doc.root.map.problems()]).toEqual([false, 20, []])
})
