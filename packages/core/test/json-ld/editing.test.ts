/** Editing nodes, texts and lists, alone and concurrently. */
import { expect, test } from 'vitest'
import { linkedData } from '../../src/json-ld.ts'
import { context, edit, host, nodeIn, open, set, sync } from './replicas.ts'

async function imported() {
  const [a, b, h] = [open('a'), open('b'), host()]
  await set(h, { name: 'Oak', about: { '@value': 'An 🌳 oak', '@language': 'en' }, steps: [1, 2, 3] })
  sync(a, b, h)
  return { a, b, h, one: nodeIn(a), other: nodeIn(b) }
}

test('reads and writes by the terms of the context', () => {
  edit(open('a'), (data) => {
    const node = data.create({ '@type': 'Tree', name: 'Oak', knows: 'ex:b', steps: [1, 2], tag: ['x', 'y'] })
    node.add('name', 'Elm').add('steps', 3).add('tag', 'x', 'z')
    expect([node.delete('tag', 'y'), node.delete('tag', []), node.delete('steps', 1)]).toEqual([true, false, true])
    const expected = {
      '@type': ['Tree'],
      name: 'Elm',
      knows: ['https://example.org/b'],
      steps: [2, 3],
      tag: ['x', 'z'],
    }
    expect(data.nodes({ type: 'Tree' }).map((each) => each.toJSON())).toEqual([{ '@id': node.id, ...expected }])
    for (const value of [undefined, null, Number.NaN, new Date(), { name: 'x' }, { '@id': '_:b0' }]) {
      expect(() => node.set('tag', value as never)).toThrow(expect.objectContaining({ code: 'CORE_VALUE_INVALID' }))
    }
    expect(() => node.delete('tag', undefined as never)).toThrow('invalid value')
    expect([data.delete(node.id), data.has(node.id)]).toEqual([true, false])
  })
})

test('clients and hosts show the later single value', async () => {
  const { a, b, h, one, other } = await imported()
  a.change(() => one.set('name', 'Elm'))
  b.change(() => other.set('name', 'Ash'), { timeMicros: 1_700_000_001_000_000 })
  sync(a, b, h)
  expect(nodeIn(h).getAll('name')).toEqual(['Ash'])
  expect(a.root.data.conflicts()).toEqual([{ id: one.id, property: 'name', values: ['Elm'] }])
  a.change(() => one.set('name', 'Ash'))
  expect(one.conflicts('name')).toEqual([])
})

test('first edits of an imported text merge, and cursors follow', async () => {
  const { a, b, h, one, other } = await imported()
  const text = one.text('about')
  a.change(() => text.append(' tree'))
  const cursors = [text.cursorAt(6), text.cursorAt(11, 'former')]
  b.change(() => other.text('about').set('A big 🌳 oak'))
  sync(a, b, h)
  expect(nodeIn(h).get('about')).toEqual({ '@value': 'A big 🌳 oak tree', '@language': 'en' })
  expect(cursors.map((cursor) => text.resolveCursor(cursor))).toEqual([9, 14])
  expect(() => a.change(() => text.insert(7, 'x'))).toThrow('surrogate')
})

test('an item that both move appears once, and can be deleted', async () => {
  const { a, b, one, other } = await imported()
  a.change(() => one.list('steps').move(0, 2))
  b.change(() => other.list('steps').move(0, 1))
  sync(a, b)
  expect(one.getAll('steps')).toEqual([2, 1, 3])
  a.change(() => one.list('steps').delete(1))
  expect(one.getAll('steps')).toEqual([2, 3])
})

test('undo of a deletion keeps concurrent edits, and adds nothing', async () => {
  const { a, b, one, other } = await imported()
  const undo = a.undoManager({ groupMs: 0 })
  edit(a, (data) => data.delete(one.id))
  b.change(() => other.add('steps', 4))
  sync(a, b)
  undo.undo()
  expect(one.toJSON()).toMatchObject({ name: 'Oak', steps: [1, 2, 3, 4] })
})

test('undo keeps what others wrote later', async () => {
  const { a, b, one, other } = await imported()
  const undo = a.undoManager({ groupMs: 0 })
  a.change(() => one.set('name', 'Elm').add('steps', 4))
  sync(a, b)
  b.change(() => other.set('name', 'Ash').add('steps', 5))
  sync(a, b)
  undo.undo()
  expect(one.toJSON()).toMatchObject({ name: 'Ash', steps: [1, 2, 3, 5] })
  expect(a.root.data.conflicts()).toEqual([])
})

type Edit = (node: ReturnType<typeof nodeIn>) => unknown
const move: Edit = (node) => node.list('steps').move(0, 2)
const drop: Edit = (node) => node.list('steps').delete(2)

test.each<[string, Edit, Edit]>([
  ['a move, then deleted', move, drop],
  ['a move, then moved', move, (node) => node.list('steps').move(2, 1)],
  ['a single value, then deleted', (node) => node.set('name', 'Elm'), (node) => node.delete('name')],
  ['a new list, then edited', (node) => node.set('p', { '@list': [1] }), (node) => node.list('p').push(2)],
  ['a new text, then edited', (node) => node.set('about', 'Elm'), (node) => node.text('about').append('s')],
])('undo changes nothing for %s by another user', async (_, first, second) => {
  const { a, b, one, other } = await imported()
  a.change(() => one.delete('about'))
  const undo = a.undoManager({ groupMs: 0 })
  a.change(() => first(one))
  undo.undo()
  undo.redo()
  sync(a, b)
  b.change(() => second(other))
  sync(a, b)
  undo.undo()
  expect(one.toJSON()).toEqual(other.toJSON())
})

test.each(['edits', 'imports'])('undo of an import keeps a node that another user %s', async (does) => {
  const [a, b] = [open('a'), open('b')]
  const undo = a.undoManager({ groupMs: 0 })
  for (const doc of does === 'imports' ? [a, b] : [a]) await set(doc, { name: 'Oak', about: 'An oak', steps: [1] })
  sync(a, b)
  if (does === 'edits') b.change(() => nodeIn(b).add('tag', 'x').text('about').append('!'))
  sync(a, b)
  undo.undo()
  expect(a.toJSON()).toEqual(b.toJSON())
})

test('an item that both delete stays deleted if one undoes', async () => {
  const { a, b, one } = await imported()
  const undo = a.undoManager({ groupMs: 0 })
  for (const doc of [a, b]) doc.change(() => drop(nodeIn(doc)))
  sync(a, b)
  undo.undo()
  expect(one.getAll('steps')).toEqual([1, 2])
})

test('a repeated add wins over a removal', async () => {
  const { a, b, one, other } = await imported()
  a.change(() => one.add('tag', 'x'))
  sync(a, b)
  a.change(() => one.add('tag', 'x'))
  b.change(() => other.delete('tag', 'x'))
  sync(a, b)
  expect(one.getAll('tag')).toEqual(['x'])
})

test('a replaced single value survives a late import, and can become a text', async () => {
  const [a, b] = [open('a'), open('b', linkedData({ context, text: ['name'] }))]
  await set(a, { name: 'Oak' })
  a.change(() => nodeIn(a).set('name', 'Elm'))
  await set(b, { name: 'Oak' })
  sync(a, b)
  expect([nodeIn(a).get('name'), a.root.data.conflicts()]).toEqual(['Elm', []])
  b.change(() => nodeIn(b).text('name').append('s'))
  sync(a, b)
  expect(nodeIn(a).get('name')).toBe('Elms')
})

test('setting a text keeps edits between its changes', async () => {
  const [a, b] = [open('a'), open('b')]
  for (const doc of [a, b]) await set(doc, { about: 'One 🌳 oak stands in the old park today' })
  await set(a, { about: 'A 🌲 oak stands in the old park now' })
  b.change(() => nodeIn(b).text('about').set('One 🌳 oak grows in the park today'))
  sync(a, b)
  expect(nodeIn(a).get('about')).toBe('A 🌲 oak grows in the park now')
})

test('a host and a client import the same new text without a conflict', async () => {
  const { a, h } = await imported()
  for (const doc of [a, h]) await set(doc, { about: { '@value': 'An old oak', '@language': 'en' } })
  sync(a, h)
  expect([`${nodeIn(a).text('about')}`, a.root.data.conflicts()]).toEqual(['An old oak', []])
})

test('a list may exceed the limit of one value', () => {
  const a = open('a')
  const items = ['a', 'b', 'c'].map((letter) => letter.repeat(400_000))
  a.change(() => nodeIn(a).set('steps', items))
  expect(nodeIn(a).getAll('steps')).toEqual(items)
})
