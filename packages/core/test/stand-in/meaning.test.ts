/** What Ben's edits mean without Ann's change, and what others learn of that change. */
import { expect, test } from 'vitest'
import { isReadyFor } from '../../src/document/bare-doc.ts'
import { Doc, defineSchema, type Fields, orMap, readChangeRecord, richText, text } from '../../src/index.ts'
import { fields, holders, roof } from '../format-2/board.ts'
import { team } from '../format-2/users.ts'
import { testActor } from '../fuzz/actors.ts'
import { withoutOthers } from './losing.ts'

const schema = defineSchema({ ...fields, texts: orMap(text()), grid: richText(), figure: richText() })
type Edit = (root: Fields<typeof schema.fields>) => unknown

const paragraph = (text: string) => ({ type: 'paragraph', content: [{ type: 'text', text }] })
const row = (text: string) => ({ type: 'table_row', content: [{ type: 'table_cell', content: [paragraph(text)] }] })
const table = (...rows: string[]) => ({ type: 'table', content: rows.map(row) })
const page = <Block>(...content: Block[]) => ({ type: 'doc' as const, content })
const rule = { type: 'horizontal_rule' }
const load = (...parts: Uint8Array[]) => Doc.load(parts, { schema, actor: testActor('reader') })

function lose(byAnn: Edit, ...byBen: Edit[]) {
  const { ann, ben, cem } = team(schema, (root) => {
    root.notes.append('one two')
    root.status.set('old')
    root.data.set(['key'], 0)
    root.data.set(['items'], [1, 2])
    root.grid.set(page(table('10')))
    root.figure.set(page<typeof rule>(rule, paragraph('two')))
    for (const { add } of Object.values(holders)) add(root)
  })
  const [start, version] = [ben.doc.snapshot(), ben.doc.version()]
  ann.edit(byAnn)
  ben.receive(ann)
  for (const edit of byBen) ben.edit(edit)
  const { sent, lost } = withoutOthers(ben.doc, version)
  const saved = load(start, ...sent)
  expect(load(saved.snapshot(), ...lost).toJSON(), 'after a late arrival').toEqual(ben.doc.toJSON())
  return { ann, ben, cem, saved, start, sent, lost, version }
}

test('typing keeps its place, and lost text that was deleted does not return', () => {
  const { saved } = lose(
    ({ notes }) => notes.insert(4, 'AAA '),
    ({ notes }) => notes.insert(5, 'b'),
    ({ notes }) => notes.delete(6, 1),
  )
  expect(`${saved.root.notes}`).toBe('one btwo')
})

test('nothing of the lost content is sent, and no key that the edits do not name', () => {
  const { sent, saved } = lose(
    ({ notes, texts, list, status, data }) => {
      notes.append('secret')
      for (const key of ['secret key', 'shared']) texts.open(key).append('secret')
      list.create({ ...roof, title: 'secret', notes: 'secret' })
      status.set('secret')
      data.set(['secret'], { secret: ['secret'] })
    },
    ({ notes, texts, list, data }) => [
      notes.append('b'),
      texts.open('shared').append('b'),
      list.create(),
      data.set(['b'], 1),
    ],
  )
  for (const bytes of [...sent, saved.snapshot()]) expect(Buffer.from(bytes).includes('secret')).toBe(false)
  expect(saved.root.texts.toJSON()).toEqual({ shared: 'b' })
})

test('a value that an edit has replaced by way of the lost change does not return', () => {
  const { saved } = lose(
    ({ status, data }) => [status.set('hers'), data.set(['key'], { other: 'type' })],
    ({ status, data }) => [status.set('his'), data.delete(['key'])],
  )
  expect([saved.root.status.values, saved.root.data.toJSON()]).toEqual([['his'], { items: [1, 2] }])
})

test.each(Object.entries(holders))(
  'a record in a %s stays deleted, although the lost change had edited it',
  (_, { get, remove }) => {
    expect(get(lose((root) => get(root)?.title.set('hers'), remove).saved.root)).toBeUndefined()
  },
)

test.each(Object.entries(holders))('the lost deletion of a record in a %s has no effect', (_, { get, remove }) => {
  const { saved } = lose(remove, ({ notes }) => notes.append('b'))
  expect(get(saved.root)?.toJSON()).toMatchObject(roof)
})

test('an element can be assigned again after a lost assignment', () => {
  const { saved } = lose(
    ({ data }) => data.set(['items', 1], 'hers'),
    ({ data }) => data.insert(['items'], 0, 0),
  )
  saved.change(({ data }) => data.set(['items', 2], 'later'))
  expect(saved.root.data.get(['items'])).toEqual([0, 1, 'later'])
})

test('typing in a lost paragraph does not join the rule before it', () => {
  const { saved } = lose(
    ({ figure }) => [figure.insert(0, '\nA'), figure.setBlocks(1, 1, { type: 'paragraph' })],
    ({ figure }) => figure.insert(2, 'B'),
  )
  expect(saved.root.figure.toJSON()).toEqual(page<typeof rule>(rule, paragraph('B'), paragraph('two')))
})

test('typing in a lost cell does not join another cell', () => {
  const { saved } = lose(
    ({ grid }) => grid.set(page(table('10', '2'))),
    ({ grid }) => grid.insert(grid.length, '5'),
  )
  expect(saved.root.grid.toJSON()).toEqual(page<typeof rule>(table('10'), paragraph('5')))
})

test("a third author's edit waits for the placeholders that only it needs", () => {
  const { ben, cem, saved, version } = lose(
    ({ notes, body }) => [notes.append('A'), body.insert(0, 'AA')],
    ({ notes }) => notes.append('b'),
  )
  cem.receive(ben)
  const edit = cem.edit(({ body }) => [body.delete(0, 1), body.insert(1, 'c')]) ?? expect.fail()
  expect(isReadyFor(saved, readChangeRecord(edit))).toBe(false)
  expect(saved.apply(edit)).toMatchObject({ changed: false, waiting: 1 })
  for (const bytes of withoutOthers(cem.doc, version).made) saved.apply(bytes)
  expect(`${saved.root.body}`).toBe('c')
  saved.apply(cem.doc.snapshot())
  expect([`${saved.root.body}`, `${saved.root.notes}`]).toEqual(['Ac', 'one twoAb'])
})

test('a stand-in can be lost too', () => {
  const { cem, sent, start, lost, version } = lose(
    ({ notes }) => notes.append('AA'),
    ({ notes }) => notes.insert(8, 'b'),
  )
  for (const bytes of sent) cem.doc.apply(bytes)
  cem.edit(({ notes }) => notes.append('c'))
  const his = withoutOthers(cem.doc, version).sent
  expect(`${load(start, ...his).root.notes}`).toBe('one twoc')
  expect(load(start, ...his, ...lost, ...sent).toJSON()).toEqual(load(start, ...lost, ...sent, ...his).toJSON())
})

test('an author loads a state that has stand-ins for her unsaved change, but cannot use its dots again', () => {
  const { ann, saved, lost } = lose(
    ({ notes }) => notes.append('A'),
    ({ notes }) => notes.append('b'),
  )
  const options = { schema, actor: ann.doc.actor }
  expect(`${Doc.load([saved.snapshot(), ...lost], options).root.notes}`).toBe('one twoAb')
  expect(() => Doc.load(saved.snapshot(), options).change(({ notes }) => notes.append('x'))).toThrow('new actor')
})
