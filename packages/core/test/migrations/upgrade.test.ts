import { expect, test } from 'vitest'
import { Doc, defineMigration, defineSeed, type JsonValue, restampChanges } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { holders, type Root, roof, schema } from '../revocable/board.ts'
import { team, transfers } from '../revocable/users.ts'
import { formatOf, keepFormat1, recorded } from './format-1.ts'

const { filled, ann, ben } = recorded.board
const write = ({ notes }: Root) => notes.append('one two')
const create = () => new Doc({ schema, actor: testActor('dan'), incarnation: 'first' })
const load = (...parts: Uint8Array[]) => Doc.load(parts, { schema, actor: testActor('eve') })

test('a seed has format 1, and the first edit after it has format 3', () => {
  const seed = defineSeed(schema, write).change('first')
  expect([seed, load(seed).change(write), create().change(write)].map(formatOf)).toEqual([1, 3, 3])
})

test('a stored document keeps its bytes until it is edited, also after an empty and a failed change', () => {
  const doc = load(ann.snapshot)
  doc.change(() => {})
  expect(() => doc.change((root) => [write(root), expect.fail('abandoned')])).toThrow('abandoned')
  expect(doc.snapshot()).toEqual(ann.snapshot)
  expect([doc.change(write), doc.snapshot()].map(formatOf)).toEqual([3, 3])
})

test('a migration has the format of its document', () => {
  const migration = defineMigration({ name: 'note', from: schema, to: schema }, write)
  const doc = load(filled)
  expect(formatOf(migration.change(doc.snapshot()))).toBe(1)
  doc.change(write)
  expect(formatOf(migration.change(doc.snapshot()))).toBe(3)
})

function undoStored(name: string, { snapshot, steps }: { snapshot: Uint8Array; steps: JsonValue }): Uint8Array {
  const doc = Doc.load(snapshot, { schema, actor: testActor(name, 1, 1_700_000_002_000) })
  return doc.undoManager({ steps }).undo() as Uint8Array
}

test('a stored undo step restores what was deleted in format 1', () => {
  const undo = undoStored('ann', ann)
  expect(formatOf(undo)).toBe(3)
  expect(load(ann.snapshot, undo).toJSON()).toEqual(load(filled).toJSON())
})

test.each([
  ['format 1', () => [ann.undo, ben.undo]],
  ['both formats', () => [ann.undo, undoStored('ben', ben)]],
  ['format 3', () => [undoStored('ann', ann), undoStored('ben', ben)]],
])('content that two people deleted in format 1 returns once after their undos in %s', (_, undos) => {
  const { list, notes } = load(filled, ann.deletion, ben.deletion, ...undos()).toJSON()
  expect({ list, notes }).toEqual({ list: [roof], notes: 'one two' })
})

test.each(transfers)('edits of format 1 merge into an upgraded document, and delete permanently (%s)', (by) => {
  const upgrade = keepFormat1()
  const { ann, ben, sync } = team(schema, (root) => [write(root), holders.list.add(root)], by)
  expect(formatOf(ben.edit(({ notes, list }) => [notes.delete(0, 4), list.get(0)?.votes.increment()]))).toBe(1)
  upgrade()
  ann.edit(({ notes, list }) => [notes.clear(), list.clear()])
  ann.undo()
  expect(sync()).toMatchObject({ notes: 'two', list: [{ votes: 8 }] })
  ben.undo()
  expect(sync()).toMatchObject({ notes: 'one two', list: [{ votes: 7 }] })
})

test('rewriting a change keeps its format, and a change of format 1 has no rows', () => {
  const doc = create()
  const changes = [doc.change(write), doc.change(({ notes }) => notes.delete(0, 4))] as [Uint8Array, Uint8Array]
  expect(load(...restampChanges(changes, { incarnation: 'second' })).toJSON()).toEqual({ notes: 'two' })
  expect(() => load(changes[0], changes[1].with(0, 0x13))).toThrow('invalid length')
})
