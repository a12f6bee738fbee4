/** What Ben's edits mean without Ann's change, and what others learn of that change. */
import { describe, expect, test } from 'vitest'
import { isReadyFor } from '../../src/document/bare-doc.ts'
import {
  Doc,
  defineSchema,
  type Fields,
  type Json,
  type JsonValue,
  orMap,
  purge,
  readChangeRecord,
  richText,
  text,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { fields, holders, roof } from '../revocable/board.ts'
import { team } from '../revocable/users.ts'
import { jsonIn } from './kinds.ts'
import { withoutOthers } from './losing.ts'

const schema = defineSchema({ ...fields, texts: orMap(text()), grid: richText(), figure: richText(), values: orMap() })
type Edit = (root: Fields<typeof schema.fields>) => unknown

const paragraph = (text: string) => ({ type: 'paragraph', content: [{ type: 'text', text }] })
const row = (text: string) => ({ type: 'table_row', content: [{ type: 'table_cell', content: [paragraph(text)] }] })
const table = (...rows: string[]) => ({ type: 'table', content: rows.map(row) })
const page = <Block>(...content: Block[]) => ({ type: 'doc' as const, content })
const rule = { type: 'horizontal_rule' }
const plain = { string: 'abc', array: [1, { a: 1 }, [2]], object: { a: 1, s: 'abc', t: 'abc' } }
const load = (...parts: Uint8Array[]) => Doc.load(parts, { schema, actor: testActor('reader') })

function lose(byAnn: Edit, ...byBen: Edit[]) {
  const { ann, ben, cem } = team(schema, (root) => {
    root.notes.append('one two')
    root.status.set('old')
    root.data.set(['key'], 0)
    root.data.set(['items'], [1, 2])
    for (const [key, value] of Object.entries(plain)) root.values.setLww(key, value)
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

type JsonEdit = (data: Json) => unknown
const inJson =
  (edit: JsonEdit): Edit =>
  ({ values }) =>
    edit(jsonIn(values))

const conversions: [string, keyof typeof plain, byAnn: JsonEdit, byBen: JsonEdit, JsonValue][] = [
  [
    'a string',
    'string',
    (data) => [data.text(['string']).delete(0, 1), data.text(['string']).append('secret')],
    (data) => [data.text(['string']).delete(0, 1), data.text(['string']).insert(2, '!')],
    'ac!',
  ],
  [
    'an array',
    'array',
    (data) => [data.set(['array', 1], 'secret'), data.push(['array', 2], 'secret')],
    (data) => data.move(['array'], 0, 2),
    [{ a: 1 }, [2], 1],
  ],
  [
    'an object',
    'object',
    (data) => [data.set(['object', 'a'], 'secret'), data.set(['object', 'secret'], 1)],
    (data) => data.delete(['object', 't']),
    { a: 1, s: 'abc' },
  ],
  [
    'strings in an object',
    'object',
    (data) => ['s', 't'].map((key) => data.text(['object', key]).append('secret')),
    (data) => data.text(['object', 's']).insert(1, '!'),
    { a: 1, s: 'a!bc', t: 'abc' },
  ],
]

describe.each(conversions)('a lost change has converted %s', (_, key, byAnn, byBen, expected) => {
  const lost = () => lose(inJson(byAnn), inJson(byBen))

  test('an edit applies to the saved value', () => {
    const { saved, sent } = lost()
    expect([saved.root.values.toJSON()[key], saved.root.values.conflicts(key)]).toEqual([expected, []])
    for (const bytes of sent) expect(Buffer.from(bytes).includes('secret')).toBe(false)
  })

  test('the value stays if the edit is refused', () => {
    const { start, sent } = lost()
    for (const i of sent.keys()) expect(load(start, ...sent.slice(0, i)).root.values.toJSON()[key]).toEqual(plain[key])
  })

  test('a later edit can delete it', () => {
    const { saved } = lose(
      inJson(byAnn),
      inJson(byBen),
      inJson((data) => data.delete([key])),
    )
    expect(saved.root.values.has(key)).toBe(false)
  })

  test('somebody else may convert it too', () => {
    const { cem, saved } = lost()
    saved.apply(cem.edit(inJson(byAnn)) ?? expect.fail())
    cem.doc.apply(saved.snapshot())
    cem.undo()
    expect(cem.doc.root.values.toJSON()[key]).toEqual(expected)
  })
})

test('an own conversion does not bring the lost deletion of a member into effect', () => {
  const { ann, ben, start, version } = lose(({ notes }) => notes.append('A'))
  ann.edit(inJson((data) => data.delete(['object', 'a'])))
  ben.edit(inJson((data) => data.set(['object', 'b'], 2)))
  ben.receive(ann)
  ben.edit(inJson((data) => data.delete(['object', 't'])))
  const { sent } = withoutOthers(ben.doc, version)
  expect(load(start, ...sent).root.values.toJSON().object).toEqual({ a: 1, b: 2, s: 'abc' })
})

test('a converted value that is lost itself is not sent, and may arrive later', () => {
  const { ann, ben, start, version } = lose(({ values }) =>
    values.setLww('new', { s: 'secret', list: ['secret', ['secret']], secret: 1 }),
  )
  ann.edit(inJson((data) => [data.text(['new', 's']).append('A'), data.push(['new', 'list'], 'A')]))
  ben.receive(ann)
  ben.edit(inJson((data) => [data.text(['new', 's']).insert(3, 'b'), data.insert(['new', 'list'], 1, 'b')]))
  ben.edit(inJson((data) => data.text(['new', 's']).delete(0, 1)))
  const { sent, lost } = withoutOthers(ben.doc, version)
  const saved = load(start, ...sent)
  saved.change((root) => purge(root))
  expect(saved.root.values.toJSON().new).toEqual({ s: 'b', list: ['b'] })
  for (const bytes of sent) expect(Buffer.from(bytes).includes('secret')).toBe(false)
  const [snapshot, whole] = [saved.snapshot(), ben.doc.snapshot()]
  const options = { schema, actor: testActor('late') }
  for (const parts of [
    [snapshot, ...lost],
    [snapshot, whole],
    [whole, snapshot],
  ])
    expect(Doc.load(parts, options).toJSON()).toEqual(ben.doc.toJSON())
})

test('a deleted container does not return with the value that a lost change has converted', () => {
  const { ann, ben, sync } = team(
    schema,
    inJson((data) => data.text(['it']).append('old')),
  )
  ann.edit(inJson((data) => [data.delete(['it']), data.set(['it'], 'new')]))
  sync()
  const [start, version] = [ben.doc.snapshot(), ben.doc.version()]
  ann.edit(inJson((data) => data.text(['it']).append('A')))
  ben.receive(ann)
  ben.edit(inJson((data) => data.text(['it']).append('b')))
  expect(load(start, ...withoutOthers(ben.doc, version).sent).root.values.toJSON().it).toBe('newb')
})

test("a third author's edit waits for a converted value that only it needs", () => {
  const { ben, cem, saved, version, lost } = lose(
    inJson((data) => data.text(['string']).append('A')),
    ({ notes }) => notes.append('b'),
  )
  cem.receive(ben)
  const edit = cem.edit(inJson((data) => data.text(['string']).delete(0, 1))) ?? expect.fail()
  for (const [parts, expected] of [
    [lost, 'bcA'],
    [[ben.doc.snapshot()], 'bcA'],
    [withoutOthers(cem.doc, version).made, 'bc'],
  ] as const) {
    const doc = load(saved.snapshot())
    expect(doc.apply(edit)).toMatchObject({ changed: false, waiting: 1 })
    for (const bytes of parts) doc.apply(bytes)
    expect(doc.root.values.toJSON().string).toBe(expected)
  }
})

describe('a lost change has replaced a word', () => {
  const replace =
    (word: string): Edit =>
    ({ notes }) =>
      notes.set(`one ${word}`)

  /** Ben has replaced the word too, before he receives Ann's change and makes an edit. */
  function rivals(word: string, edit: Edit) {
    const { ann, ben, start, version } = lose(({ status }) => status.set('hers'))
    ann.edit(replace('six'))
    ben.edit(replace(word))
    ben.receive(ann)
    ben.edit(edit)
    const { sent, lost } = withoutOthers(ben.doc, version)
    const saved = load(start, ...sent)
    expect(load(saved.snapshot(), ...lost).toJSON(), 'after a late arrival').toEqual(ben.doc.toJSON())
    return `${saved.root.notes}`
  }

  test.each<[string, string, Edit, string]>([
    ['an equal word shows', 'six', ({ notes }) => notes.insert(0, '>'), '>one six'],
    ['another word shows', 'ten', ({ notes }) => notes.insert(0, '>'), '>one ten'],
    ['typing continues an equal word', 'six', ({ notes }) => notes.append('ty'), 'one sixty'],
    ['an equal word stays deleted', 'six', ({ notes }) => notes.delete(4, 3), 'one '],
  ])('%s', (_, word, edit, expected) => {
    expect(
      rivals(word, edit)
        .replace(/ ?two ?/, ' ')
        .trim(),
    ).toBe(expected.trim())
  })

  test('its replacement stays apart from the word that returns', () => {
    const { saved } = lose(replace('six'), replace('ten'))
    expect(`${saved.root.notes}`.split(' ').sort()).toEqual(['one', 'ten', 'two'])
  })
})

test('a space between two replacements stays, although a lost change has deleted it', () => {
  const { ann, ben, sync } = team(schema, ({ notes }) => notes.set('red'))
  ann.edit(({ notes }) => notes.set('tan'))
  ben.edit(({ notes }) => notes.set('blue'))
  expect(sync().notes).toBe('tan blue')
  const [start, version] = [ben.doc.snapshot(), ben.doc.version()]
  ann.edit(({ notes }) => notes.delete(3, 1))
  ben.receive(ann)
  ben.edit(({ notes }) => notes.append('!'))
  const { sent, lost } = withoutOthers(ben.doc, version)
  expect([sent, [...sent, ...lost]].map((parts) => `${load(start, ...parts).root.notes}`)).toEqual([
    'tan blue!',
    'tanblue!',
  ])
})

test('a space that an edit has pinned beside a lost word stays when that word arrives', () => {
  const { ann, ben, saved, lost } = lose(
    ({ notes }) => notes.set('one six'),
    ({ notes }) => notes.append('ty'),
  )
  ben.doc = load(saved.snapshot())
  const position = `${saved.root.notes}`.indexOf(' ', 4)
  ben.edit(({ notes }) => notes.delete(position + 1, notes.length - position - 1))
  ann.receive(ben, 'snapshots')
  for (const bytes of lost) ben.doc.apply(bytes)
  expect(ben.doc.toJSON()).toEqual(ann.doc.toJSON())
})

test('an edited tree node keeps its place although its creation is lost', () => {
  const { saved, ben, start, sent, lost } = lose(
    ({ tree }) => {
      tree.create(roof, { id: 'first', before: 'r' })
      tree.create(roof, { id: 'folder', parent: 'r' })
      tree.create(roof, { id: 'inner', parent: 'folder' })
    },
    ({ tree }) => ['first', 'inner'].map((id) => tree.get(id)?.notes.append('b')),
    ({ tree }) => tree.create(roof, { id: 'his', parent: 'folder' }),
  )
  const idsOf = (nodes: readonly { id: string }[]) => nodes.map(({ id }) => id)
  expect(idsOf(saved.root.tree.children())).toEqual(['first', 'r'])
  expect(idsOf(saved.root.tree.children('r'))).toEqual(['inner', 'his'])
  expect(load(start, ...lost, ...sent).toJSON()).toEqual(ben.doc.toJSON())
})
