// Integration test: many random inputs.
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  allTypes,
  defineMigration,
  defineSchema,
  type FieldSpecs,
  type Fields,
  graph,
  json,
  list,
  lww,
  orMap,
  pnCounter,
  richText,
  type Schema,
  SchemaDoc,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import {
  CONTAINERS,
  create,
  KINDS,
  migrationOf,
  move,
  openBoard,
  remove,
  type Shape,
  shapesIn,
  write,
} from './migration-boards.ts'

const NAMES = ['a', 'b', 'c', 'd']
const original = (name: string) => ({ name, x: 1 + NAMES.indexOf(name), label: `${name}-label` })
/** Names on both sides of `joinery:migration:`. */
const device = fc.constantFrom('ann', 'Zed', 'joe', 'kim', 'zoe')
const edit = fc.constantFrom('none', 'delete', 'assign', 'move', 'assign and delete', 'move and delete')
const edits = fc.array(edit, { minLength: NAMES.length, maxLength: NAMES.length })
const runs = { seed: 39, numRuns: process.env.JOINERY_SOAK ? 300 : 8 }
const cases = CONTAINERS.flatMap((where) => Object.entries(KINDS).map(([name, kind]) => ({ where, name, kind })))

describe.each(cases)('a migration to $name in a $where', ({ where, name: to, kind }) => {
  const migration = migrationOf(kind, where)
  const converted = (name: string): Shape => ({ ...original(name), ...kind.convert(original(name)) })

  function start(): Uint8Array {
    const doc = openBoard('first')
    doc.change((root) => {
      for (const name of NAMES) create(root, where, original(name))
    })
    return doc.snapshot()
  }

  it('loses to concurrent edits, and converts what their undo brings back', async () => {
    await fc.assert(
      fc.property(device, edits, fc.boolean(), (name, chosen, isMigrationFirst) => {
        const snapshot = start()
        const writer = openBoard(name, undefined, snapshot)
        const undo = writer.undoManager({ groupMs: 0 })
        const expected: Record<string, Shape> = {}
        const changes = NAMES.flatMap((shape, i) => {
          const does = chosen[i] as string
          expected[shape] = { ...converted(shape), ...(does.includes('assign') && { x: 7 }) }
          const change = writer.change((root) => {
            if (does.includes('assign')) write(root, where, shape, { x: 7 })
            if (does.includes('move')) move(root, where, shape)
          })
          return change ?? []
        })
        const deleted = NAMES.filter((_, i) => chosen[i]?.includes('delete'))
        undo.clear()
        const deletion = writer.change((root) => {
          for (const shape of deleted) remove(root, where, shape)
        })
        if (deletion !== undefined) changes.push(deletion)
        const order = Object.keys(shapesIn(writer.root, where))

        const migrated = migration.change(snapshot, allTypes)
        const reader = openBoard('reader', kind, snapshot)
        for (const change of isMigrationFirst ? [migrated, ...changes] : [...changes, migrated]) reader.apply(change)
        writer.apply(migrated)
        expect(writer.snapshot()).toEqual(reader.snapshot())
        for (const doc of [reader, openBoard('late', kind, reader.snapshot())]) {
          const shown = Object.entries(shapesIn(doc.root, where))
          expect(shown).toEqual(order.map((shape) => [shape, expected[shape]]))
        }

        const undone = undo.undo()
        if (undone !== undefined) reader.apply(undone)
        expect(shapesIn(reader.root, where)).toEqual(expected)
      }),
      runs,
    )
  })

  it.each(['before', 'after'])('does not keep a record from redo if it arrives %s the undo', (when) => {
    const snapshot = start()
    const doc = openBoard('ann', kind, snapshot)
    const undo = doc.undoManager({ groupMs: 0 })
    const migrated = migration.change(snapshot, allTypes)
    doc.change((root) => remove(root, where, 'a'))
    if (when === 'before') doc.apply(migrated)
    undo.undo()
    doc.apply(migrated)
    const restored = shapesIn(doc.root, where)
    undo.redo()
    expect(Object.keys(shapesIn(doc.root, where))).toEqual(['b', 'c', 'd'])
    undo.undo()
    expect(shapesIn(doc.root, where)).toEqual(restored)
  })

  it('does not lose what another user has edited between an undo and its redo', () => {
    const doc = openBoard('ann', undefined, start())
    const undo = doc.undoManager({ groupMs: 0 })
    doc.change((root) => remove(root, where, 'a'))
    undo.undo()
    doc.apply(
      openBoard('ben', undefined, doc.snapshot()).change((root) => write(root, where, 'a', { x: 7 })) as Uint8Array,
    )
    doc.apply(migration.change(doc.snapshot(), allTypes))
    const edited = shapesIn(doc.root, where)
    undo.redo()
    // A tree keeps the edited node. Elsewhere the record is hidden, and returns with the next undo.
    if (where !== 'tree') undo.undo()
    expect(shapesIn(doc.root, where)).toEqual(edited)
  })

  it('leaves nothing in a new record with the name of a deleted one', () => {
    const snapshot = start()
    const doc = openBoard('ann', kind, snapshot)
    doc.change((root) => remove(root, where, 'a'))
    doc.apply(migration.change(snapshot, allTypes))
    doc.change((root) => create(root, where, { name: 'a', x: 9 }))
    const written = Object.entries(shapesIn(doc.root, where).a ?? {}).filter(([, value]) => value !== '')
    expect(Object.fromEntries(written)).toEqual({ name: 'a', x: 9 })
  })

  it(`${where === 'tree' ? 'converts' : 'does not see'} records that were deleted before it`, () => {
    const doc = openBoard('ann', undefined, start())
    const undo = doc.undoManager({ groupMs: 0 })
    doc.change((root) => remove(root, where, 'a'))
    doc.apply(migration.change(doc.snapshot(), allTypes))
    expect(Object.keys(shapesIn(doc.root, where))).toEqual(['b', 'c', 'd'])
    undo.undo()
    const { a } = shapesIn(openBoard('reader', kind, doc.snapshot()).root, where)
    expect(a).toEqual(
      where === 'tree'
        ? converted('a')
        : { ...original('a'), ...(to === 'another type' && where !== 'json' && { label: undefined }) },
    )
  })
})

function open<S extends FieldSpecs>(schema: Schema<S>, name: string, snapshot?: Uint8Array): SchemaDoc<S> {
  const options = { schema, actor: testActor(name), types: allTypes }
  return snapshot ? SchemaDoc.load<S>(snapshot, options) : new SchemaDoc<S>({ ...options, incarnation: 'here' })
}

describe('deleted nodes of a tree', () => {
  const from = defineSchema({ pages: tree(struct({ body: lww<string>() })) })
  const to = defineSchema({ pages: tree(struct({ body: richText() })), count: pnCounter(), index: list() })

  function migrated(step: Parameters<typeof defineMigration<typeof from.fields, typeof to.fields, void>>[1]) {
    const old = open(from, 'ann')
    old.change(({ pages }) => {
      for (const id of ['kept', 'folder']) pages.create({ body: id }, { id })
      pages.create({ body: 'inner' }, { id: 'inner', parent: 'folder' })
    })
    old.change(({ pages }) => pages.delete('folder'))
    const doc = open(to, 'ben', old.snapshot())
    doc.apply(defineMigration({ name: 'm', from, to }, step).change(old.snapshot()))
    return doc
  }
  const bodies = ({ root }: SchemaDoc<typeof to.fields>): string[] => [...root.pages].map(({ body }) => `${body}`)

  it('are converted with the nodes below them, and nothing else takes note of them', () => {
    const doc = migrated((root, old) => {
      for (const { id, body } of old.pages) {
        root.pages.byId(id)?.body.insert(0, body.value ?? '')
        root.pages.byId(id)?.body.mark(0, 2, 'bold')
        root.count.increment(1)
        root.index.push(id)
      }
    })
    expect([bodies(doc), doc.root.count.value, doc.root.index.toJSON()]).toEqual([['kept'], 1, ['kept']])
    expect(doc.root.pages.deleted().map(({ id }) => id)).toEqual(['folder'])
    doc.change(({ pages }) => pages.restore('folder'))
    expect(bodies(doc)).toEqual(['kept', 'folder', 'inner'])
    expect(JSON.stringify(doc.root.pages.byId('inner')?.body)).toContain('bold')
  })

  it('stay deleted, and are converted once, if the step edits them itself', () => {
    const doc = migrated(({ pages }) => {
      for (const { id, body } of [...pages, ...pages.deleted()]) body.insert(0, id)
    })
    expect(bodies(doc)).toEqual(['kept'])
    doc.change(({ pages }) => pages.restore('folder'))
    expect(bodies(doc)).toEqual(['kept', 'folder', 'inner'])
  })

  it('can be restored, replaced and purged by the step', () => {
    expect(migrated(({ pages }) => void pages.restore('folder')).root.pages.size).toBe(3)
    expect(migrated(({ pages }) => void pages.create({}, { id: 'folder' })).root.pages.size).toBe(2)
    expect(migrated(({ pages }) => void pages.purge('folder')).root.pages.deleted()).toEqual([])
  })

  it('do not fail the migration if the step throws for them', () => {
    const doc = migrated((root, old) => {
      if (old.pages.has('folder')) throw new TypeError('unexpected')
      root.count.increment(1)
    })
    expect(doc.root.count.value).toBe(1)
  })
})

it('redo deletes a node of a graph although a concurrent migration has converted its edge', () => {
  const schema = defineSchema({ net: graph({ node: struct({ x: lww() }), edge: struct({ label: text() }) }) })
  const doc = open(schema, 'ann')
  doc.change(({ net }) => {
    for (const id of ['a', 'b']) net.create({ x: 1 }, { id })
    net.connect('a', 'b', { label: 'old' })
  })
  const migration = defineMigration({ name: 'm', from: schema, to: schema }, ({ net }) => {
    for (const { value } of net.edges()) value.label.append('!')
  }).change(doc.snapshot())
  const undo = doc.undoManager()
  doc.change(({ net }) => net.delete('a'))
  doc.apply(migration)
  undo.undo()
  undo.redo()
  expect([doc.root.net.has('a'), doc.root.net.edges()]).toEqual([false, []])
})

describe('the limits that the guide states', () => {
  const schema = defineSchema({
    data: json(),
    cards: orMap(struct({ notes: text() })),
    pages: tree(struct({ title: lww<string>() })),
  })
  type Edit = (root: Fields<typeof schema.fields>) => void

  function meet(step: Edit, concurrent: Edit, name = 'ann') {
    const doc = open(schema, name)
    doc.change(({ data, cards, pages }) => {
      data.set([], { width: 1, position: [1, 1] })
      cards.set('a', { notes: 'A' })
      for (const id of ['folder', 'page']) pages.create({ title: id }, { id })
    })
    const migration = defineMigration({ name: 'm', from: schema, to: schema }, step).change(doc.snapshot())
    doc.change(concurrent)
    doc.apply(migration)
    return doc.root
  }

  it('a plain value that it writes under a key outlives the deletion of the key', () => {
    const { data } = meet(
      (root) => root.data.set(['width'], 100),
      (root) => void root.data.delete(['width']),
    )
    expect(data.get(['width'])).toBe(100)
  })

  it.each(['ann', 'zoe'])('one of two assignments to an element stays, and a new key keeps both (%s)', (name) => {
    const assign: Edit = ({ data }) => data.set(['position'], [7, 7])
    const inPlace = meet(({ data }) => data.set(['position'], [100, 100]), assign, name)
    expect(inPlace.data.get(['position'])).toEqual(name === 'ann' ? [7, 7] : [100, 100])
    const beside = meet(({ data }) => data.set(['pixels'], [100, 100]), assign, name)
    expect(beside.data.toJSON()).toMatchObject({ position: [7, 7], pixels: [100, 100] })
  })

  it('a deleted folder stays if it moves a node there', () => {
    const { pages } = meet(
      (root) => root.pages.move('page', { parent: 'folder' }),
      (root) => void root.pages.delete('folder'),
    )
    expect(pages.pathTo('page').map(({ id }) => id)).toEqual(['folder', 'page'])
  })

  it('a node that it moves stays deleted, or where somebody else has moved it', () => {
    const step: Edit = ({ pages }) => pages.move('page', { parent: 'folder' })
    expect(meet(step, ({ pages }) => void pages.delete('page')).pages.has('page')).toBe(false)
    const { pages } = meet(step, (root) => root.pages.move('page', { before: 'folder' }))
    expect(pages.children().map(({ id }) => id)).toEqual(['page', 'folder'])
  })

  it('an element that it assigns to outlives its deletion', () => {
    const { data } = meet(
      (root) => root.data.set(['position', 0], 100),
      (root) => root.data.set(['position'], []),
    )
    expect(data.get(['position'])).toEqual([100])
  })

  it('edits of a text count beside its own, and beside its deletion', () => {
    const type: Edit = ({ cards }) => cards.open('a').notes.append('B')
    expect(meet(({ cards }) => cards.open('a').notes.insert(0, '>'), type).cards.toJSON()).toEqual({
      a: { notes: '>AB' },
    })
    expect(meet(({ cards }) => void cards.delete('a'), type).cards.toJSON()).toEqual({ a: { notes: 'AB' } })
  })

  it('a record that it replaces with `set` stays deleted', () => {
    const { cards } = meet(
      (root) => void root.cards.set('a', { notes: 'AB' }),
      (root) => void root.cards.delete('a'),
    )
    expect(cards.has('a')).toBe(false)
  })
})
