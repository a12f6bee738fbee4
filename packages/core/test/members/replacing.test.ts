/** Methods that replace a value leave alone what stays the same in it. */
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import {
  Doc,
  defineSchema,
  gCounter,
  type JsonValue,
  json,
  list,
  lww,
  OrMap,
  orMap,
  orSet,
  pnCounter,
  type Spec,
  struct,
  text,
  tree,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { type Editor, holders, leaves } from '../undo/kinds.ts'

const row = struct({ name: lww<string>(), note: text() })
const shape = struct({
  x: lww<number>(),
  y: lww<number>(),
  label: text(),
  points: list<number>(),
  props: json(),
  votes: pnCounter(),
  views: gCounter(),
  tags: orSet<string>(),
  rows: list(row),
  parts: tree(row),
})
const schema = defineSchema({ shapes: orMap(shape), rows: list(row), outline: tree(row) })
type Board = Doc<typeof schema.fields>
const rows = ['a', 'b'].map((name) => ({ name, note: name }))
const parts = rows.map((values) => ({ ...values, id: values.name, children: [] }))
const first = {
  x: 0,
  y: 0,
  label: 'hi',
  points: [1, 2],
  props: { at: [1, 2] },
  votes: 3,
  views: 2,
  tags: ['a'],
  rows,
  parts,
}

/** The document after two users have each made one change at the same time. */
function merged(...edits: ((root: Board['root']) => unknown)[]): ReturnType<Board['toJSON']> {
  const [ann, ben] = ['ann', 'ben'].map(
    (name) => new Doc({ schema, actor: testActor(name), incarnation: 'first' }),
  ) as [Board, Board]
  const start = ann.change((root) => {
    root.shapes.set('s', first)
    root.rows.push(...rows)
  })
  ben.apply(start as Uint8Array)
  const changes = [ann, ben].map((doc, i) => doc.change((root) => edits[i]?.(root)))
  for (const doc of [ann, ben]) for (const change of changes) if (change !== undefined) doc.apply(change)
  expect(ann.toJSON()).toEqual(ben.toJSON())
  return ann.toJSON()
}

const setting = (values: object) => (root: Board['root']) => root.shapes.set('s', { ...first, ...values })

test('records that two users set at the same time merge by field', () => {
  expect(merged(setting({ x: 5 }), setting({ y: 7 })).shapes).toEqual({ s: { ...first, x: 5, y: 7 } })
})

test('the parts of a field merge, too', () => {
  const [a, b] = parts
  const edited = { rows: [{ name: 'a', note: 'a!' }, rows[1]], parts: [{ ...a, note: 'a!' }, b] }
  const { shapes } = merged(
    setting({ label: 'hi!', points: [9, 2], votes: 4, views: 3, tags: ['a', 'b'], ...edited }),
    setting({
      label: 'oh hi',
      points: [8, 2],
      votes: 5,
      tags: [],
      rows: rows.toReversed(),
      parts: [{ ...b, children: [a] }],
    }),
  )
  expect(shapes?.s).toMatchObject({
    label: 'oh hi!',
    points: [expect.any(Number), 2],
    votes: 6,
    views: 3,
    tags: ['b'],
    rows: edited.rows.toReversed(),
    parts: [{ ...b, children: [{ ...a, note: 'a!' }] }],
  })
})

test('fields that are left out are emptied, also in the elements of a list', () => {
  const { shapes } = merged((root) => root.shapes.set('s', { x: 1, views: 1, rows: [{ note: 'a' }] }))
  expect(shapes?.s).toMatchObject({ x: 1, views: 1, label: '', points: [], votes: 0, parts: [] })
  expect([shapes?.s?.y, shapes?.s?.rows]).toEqual([undefined, [{ note: 'a' }]])
})

test('a value that is refused changes nothing', () => {
  const refused = (root: Board['root']) =>
    expect(() => setting({ x: 1, label: 'new', votes: 'many' })(root)).toThrow(/votes/)
  expect(merged(refused, setting({ y: 7 })).shapes).toEqual({ s: { ...first, y: 7 } })
})

test('a field of a later schema can be written back', () => {
  const later = new Doc({ actor: testActor('ben'), incarnation: 'first' })
  const doc = new Doc({ schema, actor: testActor('ann'), incarnation: 'first' })
  const wider = orMap(struct({ x: lww(), z: lww() }))
  doc.apply(later.change(() => later.field('shapes', wider).set('s', { x: 1, z: 2 })) as Uint8Array)
  doc.change(({ shapes }) => shapes.set('s', { ...shapes.get('s')?.toJSON(), x: 5 }))
  expect(doc.toJSON()).toEqual({ shapes: { s: { x: 5, z: 2 } } })
})

test('a stand-alone map writes the difference, too', () => {
  const [ann, ben] = ['ann', 'ben'].map((name) => new OrMap(testActor(name), list<number>()))
  ben?.join(ann?.set('k', [1, 2, 3]).takeDelta() as Uint8Array)
  ben?.set('k', [1, 2, 3, 4]).join(ann?.set('k', [9, 2, 3]).takeDelta() as Uint8Array)
  expect(ben?.toJSON()).toEqual({ k: [9, 2, 3, 4] })
})

test.each(
  [...leaves.slice(1), ...holders.flatMap((holder) => leaves.map(holder))].map((kind) => [kind.name, kind] as const),
)('set gives %s the value of another key, writes nothing the second time, and is undone', (_, kind) => {
  const doc = new Doc({ actor: testActor('ann'), incarnation: 'first' })
  const map = doc.field('map', orMap(kind.spec as Spec<{ toJSON(): JsonValue }>))
  const undo = doc.undoManager({ groupMs: 0 })
  let tokens = 0x4e00
  const editor: Editor = { ...seededRandom(7), token: () => String.fromCharCode(tokens++) }
  const read = (key: string) => withoutEmpty(map.toJSON()[key] as JsonValue)
  for (let round = 0; round < 3; round += 1) {
    doc.change(() => {
      for (let i = 0; i < 6; i += 1) kind.edit(map.open('from'), editor)
    })
    const value = map.toJSON().from as never
    if (value === undefined) continue
    const before = read('to')
    const isWritten = doc.change(() => map.set('to', value)) !== undefined
    expect(read('to')).toEqual(read('from'))
    expect(doc.change(() => map.set('to', map.toJSON().to as never))).toBeUndefined()
    if (!isWritten) continue
    undo.undo()
    expect(read('to')).toEqual(before)
    undo.redo()
  }
})

/** A field that was emptied shows as such, where one that was never written is absent. */
function withoutEmpty(value: JsonValue | undefined): unknown {
  if (value === 'doc' || value === 'paragraph') return undefined
  if (typeof value !== 'object' || value === null) return value || undefined
  if (Array.isArray(value)) return value.some(withoutEmpty) ? value.map(withoutEmpty) : undefined
  const members = Object.entries(value).map(([key, member]) => [key, withoutEmpty(member)])
  return members.some(([, member]) => member !== undefined) ? Object.fromEntries(members) : undefined
}

test('splice keeps the elements that it would insert again', () => {
  const json = merged(
    (root) => root.rows.splice(0, 2, ...rows.toSpliced(1, 0, { name: 'new', note: '' })),
    (root) => root.rows.get(1)?.note.append('!'),
  )
  expect(json.rows).toEqual([rows[0], { name: 'new' }, { name: 'b', note: 'b!' }])
})

test('a tree takes the id of the parent as a place', () => {
  const { outline } = merged(({ outline }) => {
    for (const id of ['group', 'moved']) outline.create({}, { id })
    outline.move('moved', 'group')
    outline.create({ name: 'new' }, 'group')
  })
  expect(outline).toMatchObject([{ id: 'group', children: [{ id: 'moved' }, { name: 'new' }] }])
})
