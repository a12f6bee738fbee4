import { expect, test } from 'vitest'
import { formatOf, upgradeFormat } from '../../src/format-2.ts'
import { Doc, defineSchema, defineSeed, restampChanges } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { fields, holders, type Root, schema } from './board.ts'
import { team, transfers } from './users.ts'

const former = defineSchema(fields)
const write = ({ notes }: Root) => notes.append('one two')
const create = () => new Doc({ schema, actor: testActor('dan'), incarnation: 'first' })

test('a seed has the same bytes in both formats, and the first edit after it sets the format', () => {
  const seed = defineSeed(schema, write).change('first')
  expect(seed).toEqual(defineSeed(former, write).change('first'))
  const doc = create()
  doc.apply(seed)
  doc.change(write)
  expect(formatOf(Doc.load(doc.snapshot(), { actor: testActor('eve') }))).toBe(2)
})

test('an existing document keeps format 1, also after an empty and a failed change before it was loaded', () => {
  const doc = create()
  doc.change(() => {})
  expect(() => doc.change((root) => [write(root), expect.fail('abandoned')])).toThrow('abandoned')
  doc.apply(team(former, write).ann.doc.snapshot())
  expect(doc.change(({ notes }) => notes.clear())?.[0]).toBe(0x13)
})

test.each(transfers)('edits of format 1 merge into an upgraded document, and delete permanently (%s)', (by) => {
  const { ann, ben, sync } = team(former, (root) => [write(root), holders.list.add(root)], by)
  ben.edit(({ notes, list }) => [notes.delete(0, 4), list.get(0)?.votes.increment()])
  expect(upgradeFormat(ann.doc)?.[0]).toBe(0x23)
  expect(upgradeFormat(ann.doc)).toBeUndefined()
  ann.edit(({ notes, list }) => [notes.clear(), list.clear()])
  ann.undo()
  expect(sync()).toMatchObject({ notes: 'two', list: [{ votes: 8 }] })
  expect(formatOf(ben.doc)).toBe(2)
  ben.undo()
  expect(sync()).toMatchObject({ notes: 'one two', list: [{ votes: 7 }] })
})

test('rewriting a change keeps its format, and a change of format 1 has no rows', () => {
  const doc = create()
  const changes = [doc.change(write), doc.change(({ notes }) => notes.delete(0, 4))] as [Uint8Array, Uint8Array]
  const load = (parts: Uint8Array[]) => Doc.load(parts, { actor: testActor('eve') })
  expect(load(restampChanges(changes, { incarnation: 'second' })).toJSON()).toEqual({ notes: 'two' })
  expect(() => load([changes[0], changes[1].with(0, 0x13)])).toThrow('invalid length')
})
